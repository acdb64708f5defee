"""An operator whose handler takes long. It writes nothing to the object until the handler returns."""
import asyncio
import pathlib

import kopf


@kopf.on.create("backups")
async def back_up(name, **_):
    pathlib.Path(f"backup-{name}.started").touch()
    while not pathlib.Path("backups.may-finish").exists():
        await asyncio.sleep(0.2)
    return "done"

/// <reference types="vite/client" />
import { startPage } from "../../../../runtime/status/page/browser/index.ts";
import { monitorLayout, type RankedSection } from "../layout.ts";

const files = import.meta.glob<readonly RankedSection[]>("../../../*/page/section.ts", { eager: true, import: "sections" });

startPage(monitorLayout(Object.values(files).flat()));

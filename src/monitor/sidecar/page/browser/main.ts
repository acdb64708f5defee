import { startPage } from "../../../../runtime/status/page/browser/index.ts";
import { monitorLayout } from "../layout.ts";

startPage(monitorLayout);

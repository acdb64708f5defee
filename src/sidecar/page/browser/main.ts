import { startPage } from "../../../library/status/page/browser/index.ts";
import { monitorLayout } from "../layout.ts";

startPage(monitorLayout);

import { managerLayout } from "../manager-layout.ts";
import { startPage } from "./start.ts";

startPage(managerLayout);

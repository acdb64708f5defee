import { attackTable } from "./reliability/attack-table.ts";
import { faultMatrix } from "./reliability/fault-matrix.ts";

faultMatrix();
attackTable();

import { writeFileSync } from "node:fs";
import { detectionPage, generateDetectionPage } from "./detection-page.ts";

// Part of `npm run schemas`.
writeFileSync(detectionPage, generateDetectionPage());

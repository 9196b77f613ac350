/** Preloaded into a process: writes its peak memory in KiB on exit. */
import { writeFileSync } from 'node:fs';

const file = process.env.RAFTYARD_BENCH_PEAK;
process.on('exit', () => writeFileSync(file, String(process.resourceUsage().maxRSS)));

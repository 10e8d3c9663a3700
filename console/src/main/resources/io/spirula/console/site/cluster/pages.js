import { accounts } from './accounts.js';
import { disks } from './disks.js';
import { fileSystem, fileSystems } from './file-systems.js';
import { gateways } from './gateways.js';
import { health } from './health.js';
import { image, images } from './images.js';
import { log } from './log.js';
import { monitors } from './monitors.js';
import { options } from './options.js';
import { crushBucket, osd, osds, server } from './osds.js';
import { overview } from './overview.js';
import { pg, pgs } from './pgs.js';
import { pool, pools } from './pools.js';
import { subvolume } from './subvolumes.js';

export { Status } from './health.js';

const live = page => ({ periodMs: 5000, ...page });

export const pages = [
  ...[
    overview, health, osds, osd, crushBucket, disks, monitors, gateways, pools, pool, pgs, images, image, fileSystems,
  ].map(live),
  server, pg, fileSystem, subvolume,
];
export const administrationPages = [options, live(log), accounts];

import { get } from '../api.js';
import { dateTime, percent } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, heading, link } from '../ui/widgets.js';

const KINDS = { good: 'success', unknown: 'secondary', failing: 'danger' };

const place = disk => disk.location.map(({ host, dev }) => `${host}:/dev/${dev}`).join(' ');
const osdLinks = disk => disk.daemons.map(name => [link(`#/osds/${name.slice('osd.'.length)}`, name), ' ']);
const smart = ({ health, reason }) =>
  [badge(KINDS[health] ?? 'warning', health), reason && h('div.text-body-secondary', {}, reason)];

export const diskTable = rows => table({
  title: 'Disks of the OSDs',
  rows,
  rowKey: disk => disk.devid,
  filter: rows.length > 2,
  empty: 'No OSD has named a disk. OSDs in memory or in some containers cannot.',
  columns: [
    { title: 'Disk', value: place },
    { title: 'OSDs', value: disk => disk.daemons.join(' '), cell: osdLinks, wrap: true, minor: true },
    { title: 'Model', value: disk => disk.model, wrap: true, minor: true },
    { title: 'Serial number', value: disk => disk.serial, minor: true },
    { title: 'SMART', value: disk => `${disk.health} ${disk.reason}`, cell: smart, wrap: true },
    { title: 'Wear', value: disk => disk.wear_level, format: percent, numeric: true, minor: true },
    { title: 'Checked', value: disk => disk.checked, format: dateTime, minor: true },
  ],
});

export const disks = {
  path: '/disks', title: 'Disks', group: 'Cluster', icon: 'hdd', scope: 'osd',
  load: () => get('api/device'),
  view: ({ data }) => [heading('Disks'), diskTable(data)],
};

// What the gateway protects at rest, and the keys of its ring.
import { dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, card, heading } from '../ui/widgets.js';
import { admin } from './gateway.js';

const PURPOSES = { tokens: 'Temporary credentials', sse: 'Objects with SSE-S3', secrets: 'Stored secrets' };
const COLORS = { active: 'success', pending: 'warning', rotating: 'warning' };

export const encryptionPage = {
  path: '/encryption',
  title: 'Encryption',
  icon: 'lock',
  capability: 'zone',
  load: () => admin('GET', 'encryption'),
  view: ({ data: { summary, keys } }) => [
    heading('Encryption'),
    card('If a disk or a backup is stolen', h('ul.mb-0', {}, summary.map(line => h('li', {}, line)))),
    table({
      title: 'Key ring',
      rows: keys,
      name: key => key.id,
      columns: [
        { title: 'Protects', value: key => PURPOSES[key.purpose] },
        { title: 'Version', value: key => key.version, numeric: true },
        { title: 'State', cell: key => badge(COLORS[key.state] ?? 'secondary', key.state) },
        { title: 'Since', value: key => Date.parse(key.since), format: dateTime, minor: true },
        { title: 'ID', value: key => key.id, minor: true },
      ],
      filter: false,
      empty: 'There is no key ring yet.',
    }),
    h('p', {}, 'To replace the keys and end all sessions: ', h('code', {}, 'radosgw-admin keyring rotate --retire')),
  ],
};

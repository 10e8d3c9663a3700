import { get } from '../api.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, card, heading } from '../ui/widgets.js';

export const monitors = {
  path: '/monitors', title: 'Monitors', group: 'Cluster', icon: 'diagram-3', scope: 'monitor',
  load: () => get('api/monitor'),
  view({ data: { mon_status: { monmap, quorum }, encryption } }) {
    const state = mon => (quorum.includes(mon.rank) ? ['success', 'in quorum'] : ['danger', 'out of quorum']);
    return [
      heading('Monitors', { note: `Cluster ${monmap.fsid}` }),
      table({
        title: 'Quorum',
        rows: monmap.mons,
        columns: [
          { title: 'Name', value: mon => `mon.${mon.name}` },
          { title: 'State', value: mon => state(mon)[1], cell: mon => badge(...state(mon)) },
          { title: 'Address', value: mon => mon.public_addrs.addrvec.map(one => one.addr).join(', '), wrap: true },
          { title: 'Rank', value: mon => mon.rank, numeric: true, minor: true },
        ],
      }),
      card('Encryption at rest', h('ul.mb-0', {}, encryption.map(line => h('li', {}, line)))),
    ];
  },
};

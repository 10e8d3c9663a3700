import { get } from '../api.js';
import { dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, heading, tabs } from '../ui/widgets.js';

const LEVELS = { '[ERR]': ['danger', 'error'], '[WRN]': ['warning', 'warning'], '[SEC]': ['warning', 'security'] };
const level = entry => LEVELS[entry.priority] ?? ['secondary', 'info'];

/** On a phone, the message's cell also has the time and the level. */
const message = entry => [
  h('div.d-sm-none.text-body-secondary', {}, dateTime(entry.stamp), ' ', badge(...level(entry))), entry.message,
];

export const log = {
  path: '/log', title: 'Log', group: 'Administration', icon: 'journal-text', scope: 'log',
  load: () => get('api/logs/all?lines=300&debug=false'),
  view({ data, query }) {
    const isAudit = query.get('channel') === 'audit';
    return [
      heading('Log'),
      tabs([['Cluster log', '#/log', !isAudit], ['Audit log', '#/log?channel=audit', isAudit]]),
      table({
        title: 'Latest entries',
        rows: isAudit ? data.audit_log : data.clog,
        pageSize: 20,
        name: entry => `${entry.name} ${entry.stamp} ${entry.seq}`,
        columns: [
          { title: 'Time', value: entry => entry.stamp, format: dateTime, minor: true },
          !isAudit && { title: 'Level', value: one => level(one)[1], cell: one => badge(...level(one)), minor: true },
          { title: 'Daemon', value: entry => entry.name, minor: true },
          { title: 'Message', value: entry => entry.message, cell: message, wrap: true },
        ],
      }),
    ];
  },
};

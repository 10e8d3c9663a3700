import { get, post, remove, url } from '../api.js';
import { may } from '../session.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, count, operations, plural } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, heading, link } from '../ui/widgets.js';
import { poolLink } from './pools.js';
import { Subvolumes } from './subvolumes.js';

const TITLE = 'File systems';
const KINDS = { active: 'success', 'standby-replay': 'success', failed: 'danger' };

async function loadStatus() {
  const { filesystems, standbys } = await get('api/cephfs/status');
  const all = filesystems.map(({ clients: [{ fs, clients }], mdsmap = [], pools }) =>
    ({ name: fs, clients, ranks: mdsmap.filter(daemon => 'rank' in daemon), pools }));
  return { all, standbys };
}

const rankState = ({ state }) => badge(KINDS[state] ?? 'warning', state);

const create = () => formDialog({
  title: 'Create file system',
  text: 'This also creates two pools. The file system needs a standby metadata server.',
  fields: [{ name: 'name', label: 'Name', required: true }],
  submit: 'Create',
  run: values => post('api/cephfs', values),
  done: 'Created the file system.',
});

const destroy = ({ name, clients, pools }) => deleteDialog({
  kind: 'file system', name,
  text: `Its pools (${pools.map(pool => pool.name).join(', ')}) are deleted with all files, subvolumes and snapshots. `
    + `${clients > 0 ? `It is mounted by ${plural(clients, 'client')}. ` : ''}This cannot be undone.`,
  run: () => remove(url`api/cephfs/remove/${name}`), next: '#/file-systems',
});

export const fileSystems = {
  path: '/file-systems', title: TITLE, group: 'Block and file', icon: 'folder2-open', scope: 'cephfs',
  load: loadStatus,
  view: ({ data }) => [
    heading(TITLE, {
      note: `Standby metadata servers: ${data.standbys.join(', ') || 'none'}`,
      actions: may('cephfs', 'create') && button('Create file system', create, { icon: 'plus-lg', kind: 'primary' }),
    }),
    table({
      title: 'All file systems',
      rows: data.all,
      empty: 'There is no file system yet.',
      columns: [
        { title: 'Name', value: fs => fs.name, cell: fs => link(url`#/file-systems/${fs.name}`, fs.name) },
        { title: 'Ranks', cell: fs => (fs.ranks.length > 0 ? fs.ranks.map(rankState) : badge('danger', 'none')) },
        { title: 'Clients', value: fs => fs.clients, numeric: true },
        { title: 'Used', value: fs => fs.pools.reduce((sum, one) => sum + one.used, 0), format: bytes, numeric: true },
      ],
    }),
  ],
};

export const fileSystem = {
  path: '/file-systems/:name', title: 'File system', scope: 'cephfs', periodMs: 5000,
  async load({ params }) {
    const found = (await loadStatus()).all.find(fs => fs.name === params.name);
    if (!found) {
      throw new Error('There is no such file system.');
    }
    return found;
  },
  view: ({ data: { name, clients, ranks, pools }, query }) => [
    heading(name, {
      trail: [[TITLE, '#/file-systems']],
      note: plural(clients, 'client'),
      actions: may('cephfs', 'delete') && button('Delete', () => destroy({ name, clients, pools }), { icon: 'trash' }),
    }),
    ranks.some(rank => rank.state === 'active') && h(Subvolumes, { volume: name, group: query.get('group') ?? '' }),
    table({
      title: 'Metadata servers',
      rows: ranks,
      name: rank => `${rank.rank} ${rank.name}`,
      filter: false,
      empty: 'No metadata server runs this file system.',
      columns: [
        { title: 'Rank', value: rank => rank.rank },
        { title: 'State', value: rank => rank.state, cell: rankState },
        { title: 'Daemon', value: rank => rank.name },
        { title: 'Requests', value: rank => rank.rate, format: operations, numeric: true },
        { title: 'Cached inodes', value: rank => rank.inos, format: count, numeric: true, minor: true },
        { title: 'Capabilities', value: rank => rank.caps, format: count, numeric: true, minor: true },
      ],
    }),
    table({
      title: 'Pools',
      rows: pools,
      filter: false,
      columns: [
        { title: 'Name', value: pool => pool.name, cell: pool => poolLink(pool.name), wrap: true },
        { title: 'Holds', value: pool => pool.type, minor: true },
        { title: 'Used', value: pool => pool.used, format: bytes, numeric: true },
        { title: 'Free', value: pool => pool.avail, format: bytes, numeric: true },
      ],
    }),
  ],
};

import { get, post, put, remove, url } from '../api.js';
import { navigate, withQuery } from '../router.js';
import { may } from '../session.js';
import { useData } from '../ui/data.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, dateTime } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { button, card, facts, heading, link, notice, picker, spinner } from '../ui/widgets.js';

const API = 'api/cephfs/subvolume';
const QUOTA = { name: 'size', label: 'Quota', type: 'size', help: 'Such as 100 GiB. Leave it empty for no limit.' };

const mayChange = () => may('cephfs', 'update');
const quotaOf = info => (typeof info?.bytes_quota === 'number' ? info.bytes_quota : undefined);
const createdAt = info => info?.created_at && dateTime(`${info.created_at.replace(' ', 'T')}Z`);

const creation = (kind, path, nameField, known, more) => () => formDialog({
  title: `Create ${kind}`,
  fields: [{ name: nameField, label: 'Name', required: true }, more],
  submit: 'Create',
  run: values => post(API + path, { ...known, ...values }),
  done: `Created the ${kind}.`,
});

const deleteGroup = (volume, group) => deleteDialog({
  kind: 'group', name: group, next: withQuery({ group: '' }),
  run: () => remove(API + url`/group/${volume}?group_name=${group}`),
});

/** The subvolumes in one group of a file system. */
export function Subvolumes({ volume, group: wanted }) {
  const { data, error } = useData(() => Promise.all(
    [wanted, get(API + url`/${volume}?group_name=${wanted}`), get(API + url`/group/${volume}`)]), [wanted]);
  if (error || !data) {
    return error ? notice('danger', error.message) : spinner();
  }
  const [group, rows, groups] = data;
  const known = { vol_name: volume, group_name: group };
  return table({
    title: 'Subvolumes',
    rows,
    empty: 'This group has no subvolumes.',
    tools: [
      picker('Group', [['', 'Default group'], ...groups.map(one => one.name)], wanted,
        name => navigate(withQuery({ group: name }))),
      mayChange() && [
        group && rows.length === 0 && button('Delete group', () => deleteGroup(volume, group)),
        button('Create group', creation('group', '/group', 'group_name', known)),
        button('Create subvolume', creation('subvolume', '', 'subvol_name', known, QUOTA),
          { icon: 'plus-lg', kind: 'primary' }),
      ],
    ],
    columns: [
      {
        title: 'Name', value: one => one.name, wrap: true,
        cell: one => link(url`#/file-systems/${volume}/${one.name}?group=${group}`, one.name),
      },
      { title: 'Used', value: one => one.info?.bytes_used, format: bytes, numeric: true },
      { title: 'Quota', value: one => quotaOf(one.info), format: bytes, numeric: true },
      { title: 'Created', value: one => createdAt(one.info) ?? one.error, minor: true },
    ],
  });
}

export const subvolume = {
  path: '/file-systems/:volume/:name', title: 'Subvolume', scope: 'cephfs',
  load: ({ params: { volume, name }, query }) => Promise.all([
    get(API + url`/${volume}/info?subvol_name=${name}&group_name=${query.get('group') ?? ''}`),
    get(API + url`/snapshot/${volume}/${name}?group_name=${query.get('group') ?? ''}`),
  ]),
  view({ data: [info, snapshots], params: { volume, name }, query }) {
    const group = query.get('group') ?? '';
    const parent = url`#/file-systems/${volume}?group=${group}`;
    const path = API + url`/${volume}?subvol_name=${name}&group_name=${group}`;
    const resize = () => formDialog({
      title: `Change the quota of ${name}`,
      fields: [{ ...QUOTA, value: quotaOf(info) }],
      run: ({ size }) => put(path, { size: `${size || 'infinite'}` }),
    });
    const destroy = () => deleteDialog({ kind: 'subvolume', name, run: () => remove(path), next: parent });
    return [
      heading(name, {
        trail: [['File systems', '#/file-systems'], [volume, parent]],
        actions: mayChange() && [button('Change quota', resize), button('Delete', destroy, { icon: 'trash' })],
      }),
      card('Properties', facts([['State', info.state], group && ['Group', group], ...(info.path ? [
        ['Path', h('code', {}, info.path)],
        ['Used', bytes(info.bytes_used)],
        ['Quota', quotaOf(info) ? bytes(quotaOf(info)) : 'none'],
        ['Data pool', info.data_pool],
        ['Owner and mode', `${info.uid}:${info.gid} ${(info.mode & 0o7777).toString(8)}`],
        ['Created', createdAt(info)],
      ] : [])])),
      snapshotTable(snapshots, volume, group, name),
    ];
  },
};

const snapshotTable = (rows, volume, group, name) => table({
  title: 'Snapshots',
  rows,
  empty: 'The subvolume has no snapshots.',
  tools: mayChange() && button('Create snapshot',
    creation('snapshot', '/snapshot', 'snap_name', { vol_name: volume, group_name: group, subvol_name: name }),
    { icon: 'camera' }),
  columns: [
    { title: 'Name', value: one => one.name, wrap: true },
    { title: 'Created', value: one => createdAt(one.info) ?? one.error },
  ],
  actions: mayChange() && (one => [{
    label: 'Delete',
    icon: 'trash',
    run: () => deleteDialog({
      kind: 'snapshot',
      name: one.name,
      run: () => remove(API + url`/snapshot/${volume}/${name}?snap_name=${one.name}&group_name=${group}`),
    }),
  }]),
});

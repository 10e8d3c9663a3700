import { get, post, put, remove, url } from '../api.js';
import { navigate, withQuery } from '../router.js';
import { may } from '../session.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { bytes, count, dateTime } from '../ui/format.js';
import { queryPager, table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, card, facts, heading, link, notice, picker } from '../ui/widgets.js';
import { poolLink } from './pools.js';

const PAGE_SIZE = 50;

const specOf = one => [one.pool_name, one.namespace, one.name].filter(Boolean).join('/');
const listOf = one => url`#/images?pool=${one.pool_name}&namespace=${one.namespace}`;
const mayChange = () => may('rbd-image', 'update');
const mayEdit = one => mayChange() && !one.data_pool;

async function loadImages({ query }) {
  const all = (await get('api/pool?attrs=type,application_metadata'))
    .filter(one => one.application_metadata.includes('rbd'));
  const pools = all.filter(one => one.type === 'replicated').map(one => one.pool_name);
  const pool = query.get('pool') ?? pools[0];
  if (!pool) {
    return {};
  }
  const namespace = query.get('namespace') ?? '';
  const paging = url`search=${query.get('search') ?? ''}&offset=${query.get('offset') ?? 0}&limit=${PAGE_SIZE}`;
  // The user must be able to choose another pool if this one fails.
  const [[page], namespaces] = await Promise.all([
    get(url`api/block/image?pool_name=${pool}&namespace=${namespace}&` + paging),
    get(url`api/block/pool/${pool}/namespace`),
  ]).catch(error => [[{ value: [], total: 0, error }], []]);
  const dataPools = all.map(one => one.pool_name);
  return { pools, pool, dataPools, namespace, namespaces: namespaces.map(one => one.namespace), page };
}

const createImage = ({ pool, namespace, dataPools }) => formDialog({
  title: `Create image in ${specOf({ pool_name: pool, namespace })}`,
  fields: [
    { name: 'name', label: 'Name', required: true },
    { name: 'size', label: 'Size', type: 'size', value: '10 GiB', required: true },
    { name: 'data_pool', label: 'Data pool', options: [['', 'Default'], ...dataPools] },
  ],
  submit: 'Create',
  run: values => post('api/block/image', { pool_name: pool, namespace, ...values }),
  done: 'Created the image.',
});

const imageTable = ({ pools, pool, namespace, namespaces, page }, query) => table({
  title: 'Images of the pool',
  rows: page.value,
  empty: page.error ? 'The images cannot be listed.' : 'There are no images.',
  filter: false,
  sort: page.total <= PAGE_SIZE,
  tools: [
    picker('Pool', pools, pool, name => navigate(url`#/images?pool=${name}`)),
    namespaces.length > 0 && picker('Namespace', [['', 'Default namespace'], ...namespaces], namespace,
      name => navigate(listOf({ pool_name: pool, namespace: name }))),
    h('input.form-control', {
      key: `${pool}/${namespace}`, type: 'search', placeholder: 'Search', 'aria-label': 'Search images',
      defaultValue: query.get('search') ?? '',
      onChange: event => navigate(withQuery({ search: event.target.value, offset: '' })),
    }),
  ],
  columns: [
    {
      title: 'Name', value: one => one.name, wrap: true,
      cell: one =>
        (one.error ? [one.name, ' ', badge('danger', one.error)] : link(url`#/images/${specOf(one)}`, one.name)),
    },
    { title: 'Size', value: one => one.size, format: bytes, numeric: true },
    { title: 'Snapshots', value: one => one.snapshot_count, format: count, numeric: true },
    { title: 'Data pool', value: one => one.data_pool ?? one.pool_name, minor: true },
    { title: 'Created', value: one => one.timestamp, format: dateTime, minor: true },
  ],
  footer: queryPager(query, PAGE_SIZE, page.total),
});

export const images = {
  path: '/images', title: 'Images', group: 'Block and file', icon: 'device-hdd', scope: 'rbd-image', periodMs: 10_000,
  load: loadImages,
  view: ({ data, query }) => [
    heading('Images', {
      actions: data.pool && mayChange()
        && button('Create image', () => createImage(data), { icon: 'plus-lg', kind: 'primary' }),
    }),
    data.page?.error && notice('danger', data.page.error.message),
    data.pool
      ? imageTable(data, query)
      : notice('info', 'Images need a replicated ', link('#/pools', 'pool'), ' with the application rbd.'),
  ],
};

const pathOf = one => url`api/block/image/${specOf(one)}`;

const grow = one => formDialog({
  title: `Grow ${one.name}`,
  fields: [{ name: 'size', label: 'Size', type: 'size', value: one.size, required: true }],
  run: values => put(pathOf(one), values),
});

const deleteImage = one => deleteDialog({
  kind: 'image', name: one.name, run: () => remove(pathOf(one)), next: listOf(one),
  done: `The manager deletes ${one.name} in the background.`,
});

const createSnapshot = one => formDialog({
  title: `Create snapshot of ${one.name}`,
  fields: [{ name: 'snapshot_name', label: 'Name', required: true }],
  submit: 'Create',
  run: values => post(`${pathOf(one)}/snap`, values),
});

export const image = {
  path: '/images/:spec', title: 'Image', scope: 'rbd-image', periodMs: 30_000,
  load: ({ params }) => get(url`api/block/image/${params.spec}`),
  view: ({ data }) => [
    heading(data.name, {
      trail: [['Images', listOf(data)]],
      actions: mayChange() && [
        mayEdit(data) && button('Grow', () => grow(data), { icon: 'arrows-angle-expand' }),
        button('Delete', () => deleteImage(data), { icon: 'trash' }),
      ],
    }),
    mayChange() && data.data_pool
      && notice('info', 'This image has a separate data pool. Use the rbd tool to grow it or to change its snapshots.'),
    card('Properties', facts([
      ['Size', bytes(data.size)],
      ['Pool', poolLink(data.pool_name)],
      data.namespace && ['Namespace', data.namespace],
      data.data_pool && ['Data pool', poolLink(data.data_pool)],
      ['Object size', bytes(data.obj_size)],
      ['Features', data.features_name.join(', ')],
      ['Created', dateTime(data.timestamp)],
      ['Opened by', data.watchers.join(', ') || 'no client'],
    ])),
    table({
      title: 'Snapshots',
      rows: data.snapshots,
      empty: 'The image has no snapshots.',
      tools: mayEdit(data) && button('Create snapshot', () => createSnapshot(data), { icon: 'camera' }),
      columns: [
        { title: 'Name', value: one => one.name, wrap: true },
        { title: 'Size', value: one => one.size, format: bytes, numeric: true },
        { title: 'Created', value: one => one.timestamp, format: dateTime, minor: true },
      ],
      actions: mayEdit(data) && (({ name }) => [{
        label: 'Delete', icon: 'trash',
        run: () => deleteDialog({ kind: 'snapshot', name, run: () => remove(pathOf(data) + url`/snap/${name}`) }),
      }]),
    }),
  ],
};

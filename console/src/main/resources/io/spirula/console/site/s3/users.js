// The gateway's users, with their keys and quotas.
import { get, url } from '../api.js';
import { navigate } from '../router.js';
import { may, session } from '../session.js';
import { deleteDialog, formDialog, showDialog } from '../ui/dialog.js';
import { bytes, count } from '../ui/format.js';
import { table } from '../ui/table.js';
import { h } from '../ui/view.js';
import { badge, button, columns, figures, heading, link, notice } from '../ui/widgets.js';
import { bucketTable, fromStatistics } from './buckets.js';
import { consoleKeyOf, useKey } from './connection.js';
import { admin, mayChange, onStatus, scopeOf } from './gateway.js';
import { Copyable, address, editQuota, pageButtons, quotaText, searchField } from './parts.js';
import { loadUserPolicies, userPolicyTable } from './policies.js';

const LIST = '#/s3-users';
const PAGE_SIZE = 25;

const userAddress = uid => LIST + url`/${uid}`;
const find = uid => admin('GET', 'user', { uid }).then(user => ({ uid, ...user }), onStatus({ 404: null }));
const state = user => [
  user.suspended ? badge('warning', 'suspended') : badge('success', 'active'),
  [user.admin, user.system].includes('true') && badge('info', 'administrator'),
];

/** Opens a form whose run() returns a new key, and then shows the key. */
async function keyDialog(options) {
  const gateway = await get('api/rgw/gateway');
  const key = await formDialog({ submit: 'Create', ...options });
  return key && showDialog({
    title: 'New access key',
    content: [
      notice('warning', 'Copy the secret key now. The console does not show it again.'),
      h(Copyable, { label: 'Endpoint', text: gateway.url }),
      h(Copyable, { label: 'Access key', text: key.access_key }),
      h(Copyable, { label: 'Secret key', text: key.secret_key }),
    ],
  });
}

const createUser = () => keyDialog({
  title: 'Create user',
  fields: [
    { name: 'uid', label: 'ID', required: true, pattern: '[^:]+', help: 'Policies name the user by this ID.' },
    { name: 'name', label: 'Full name' },
    { name: 'email', label: 'Email', type: 'email' },
  ],
  async run({ uid, name, email }) {
    if (await find(uid)) {
      throw new Error('A user with this ID exists.');
    }
    return (await admin('PUT', 'user', { uid, 'display-name': name || uid, email })).keys[0];
  },
});

const createKey = uid => keyDialog({
  title: 'Create key',
  text: `The key has all rights of ${uid}.`,
  async run() {
    // The answer has all keys of the user, so the new one needs a known name.
    const random = crypto.getRandomValues(new Uint8Array(20));
    const name = Array.from(random, byte => (byte % 32).toString(32)).join('').toUpperCase();
    return (await admin('PUT', 'user', { key: '', uid, 'access-key': name })).find(key => key.access_key === name);
  },
});

/** Deletes a key. If the console uses that one, it first changes to another key of the same user. */
async function deleteKey(uid, user, name) {
  const isOwn = (await consoleKeyOf(user))?.access_key === name;
  const successor = user.keys.findLast(key => key.access_key !== name && key.user === uid && key.active !== false);
  if (isOwn && !successor) {
    return showDialog({
      title: 'The console uses this key',
      content: 'Without it, the pages for object storage would stop working. Create another key for this user first. '
        + 'The console changes to that one when you delete this one.',
    });
  }
  return deleteDialog({
    kind: 'key',
    name,
    text: [
      isOwn && notice('warning', `The console uses this key, and will use ${successor.access_key} instead.`,
        session.user.username === name && ' If spirula server has made your login from this key, log in with the'
          + ' new key after its next start. Remove the old key from its settings, or it will bring that key back.'),
      'The programs, logins and shared links that use this key stop working.',
    ],
    async run() {
      if (isOwn) {
        const { keys } = await admin('POST', 'user', { uid }); // Only the answer to a change has the secret keys.
        await useKey(keys.find(key => key.access_key === successor.access_key));
      }
      return admin('DELETE', 'user', { key: '', uid, 'access-key': name });
    },
  });
}

async function refuseForOwnUser(user, change) {
  if (await consoleKeyOf(user)) {
    throw new Error(`The console uses this user's key. If you ${change} the user, the pages for object storage stop `
      + 'working. Connect the console to another user first, with `ceph dashboard connect-rgw`.');
  }
}

const editUser = (uid, user) => formDialog({
  title: 'Edit user',
  fields: [
    { name: 'display-name', label: 'Full name', value: user.display_name, required: true },
    { name: 'email', label: 'Email', type: 'email', value: user.email },
    {
      name: 'max-buckets', label: 'Bucket limit', type: 'number', min: -1, value: user.max_buckets, required: true,
      help: '0 sets no limit, and -1 forbids new buckets.',
    },
    { name: 'suspended', label: 'Suspended', type: 'checkbox', value: user.suspended },
  ],
  async run(values) {
    if (values.suspended) {
      await refuseForOwnUser(user, 'suspend');
    }
    return admin('POST', 'user', { uid, ...values });
  },
  done: 'Saved the user.',
});

async function deleteUser(uid, user) {
  await refuseForOwnUser(user, 'delete');
  return deleteDialog({
    kind: 'user',
    name: uid,
    text: 'Its keys stop working. The user must own no buckets. This cannot be undone.',
    run: () => admin('DELETE', 'user', { uid }),
    next: LIST,
  });
}

export const usersPage = {
  path: '/s3-users',
  title: 'S3 users',
  icon: 'people',
  capability: 'users',
  async load({ query }) {
    const [prefix, after] = [query.get('prefix') ?? '', query.get('after')];
    const page = await admin('GET', 'user', { list: '', marker: after ?? prefix, 'max-entries': PAGE_SIZE });
    const ids = [!after && prefix, ...page.keys].filter(id => id && id.startsWith(prefix));
    const users = (await Promise.all(ids.map(find))).filter(Boolean);
    return { prefix, after, users, next: page.marker?.startsWith(prefix) && page.marker };
  },
  view: ({ data: { prefix, after, users, next } }) => [
    heading('S3 users',
      { actions: mayChange('users') && button('Create user', createUser, { icon: 'plus-lg', kind: 'primary' }) }),
    table({
      title: 'Users',
      rows: users,
      columns: [
        { title: 'ID', value: user => user.uid, cell: user => link(userAddress(user.uid), user.uid), wrap: true },
        { title: 'Full name', value: user => user.display_name, wrap: true, minor: true },
        { title: 'State', cell: state },
        { title: 'Keys', value: user => user.keys.length, numeric: true, minor: true },
        { title: 'Quota', value: user => quotaText(user.user_quota), minor: true },
      ],
      filter: false,
      sort: !after && !next,
      empty: 'No ID starts with this prefix.',
      tools: searchField('Search by ID', prefix, text => navigate(address(LIST, { prefix: text }))),
      footer: pageButtons(after && address(LIST, { prefix }), next && address(LIST, { prefix, after: next })),
    }),
  ],
};

function userView({ data: [user, policies, buckets], params: { uid } }) {
  const quota = (label, type) => button(label,
    () => editQuota(label, user[`${type}_quota`], 'user', { uid, 'quota-type': type }), { icon: 'speedometer' });
  return [
    heading(uid, {
      trail: [['S3 users', LIST]],
      note: [[user.display_name, user.email].filter(Boolean).join(', '), ' ', state(user)],
      actions: mayChange('users') && [
        quota('Total quota', 'user'),
        quota('Quota per bucket', 'bucket'),
        button('Edit', () => editUser(uid, user), { icon: 'pencil' }),
        button('Delete', () => deleteUser(uid, user), { icon: 'trash' }),
      ],
    }),
    figures([
      ['Objects', count(user.stats.num_objects)],
      ['Size', bytes(user.stats.size)],
      ['Total quota', quotaText(user.user_quota)],
      ['Quota per bucket', quotaText(user.bucket_quota)],
    ]),
    columns(
      table({
        title: 'Keys',
        rows: user.keys,
        columns: [
          { title: 'Access key', value: key => key.access_key, cell: key => h('code', {}, key.access_key), wrap: true },
          user.subusers.length > 0 && { title: 'User', value: key => key.user },
        ],
        filter: false,
        empty: 'The user has no keys.',
        tools: mayChange('users') && button('Create key', () => createKey(uid), { icon: 'key' }),
        actions: mayChange('users')
          && (key => [{ label: 'Delete', icon: 'trash', run: () => deleteKey(uid, user, key.access_key) }]),
      }),
      userPolicyTable(uid, policies)),
    buckets && bucketTable(buckets.map(fromStatistics)),
  ];
}

export const userPage = {
  path: '/s3-users/:uid',
  title: 'S3 user',
  capability: 'users',
  load: ({ params: { uid } }) => Promise.all([
    admin('GET', 'user', { uid, stats: true }),
    may(scopeOf('user-policy')) && loadUserPolicies(uid),
    may(scopeOf('buckets')) && admin('GET', 'bucket', { uid, stats: true }),
  ]),
  view: userView,
};

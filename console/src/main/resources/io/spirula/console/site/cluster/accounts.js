import { get, post, put, remove, url } from '../api.js';
import { may, session } from '../session.js';
import { deleteDialog, formDialog } from '../ui/dialog.js';
import { table } from '../ui/table.js';
import { badge, button, heading } from '../ui/widgets.js';

const state = account => (account.enabled ? ['success', 'enabled'] : ['secondary', 'disabled']);
const isOwn = account => account?.username === session.user.username;

/** Edits an account, or creates one if none is given. */
function edit(roles, account) {
  const before = account?.roles.join(', ');
  return formDialog({
    title: account ? `Edit ${account.username}` : 'Create account',
    text: account && 'A change logs the user out.',
    fields: [
      !account && { name: 'username', label: 'User', required: true },
      {
        name: 'password', label: 'Password', type: 'password', autocomplete: 'new-password', required: !account,
        help: account && 'Leave it empty to keep the password.',
      },
      !isOwn(account) && {
        name: 'role', label: 'Role', options: [...new Set([before ?? 'read-only', ...roles.map(role => role.name)])],
      },
      { name: 'name', label: 'Full name', value: account?.name },
      { name: 'email', label: 'Email', type: 'email', value: account?.email },
      !isOwn(account) && { name: 'enabled', label: 'May log in', type: 'checkbox', value: account?.enabled ?? true },
    ],
    submit: account ? 'Save' : 'Create',
    run({ role = before, ...values }) {
      const body = role === before ? values : { ...values, roles: [role] };
      return account ? put(url`api/user/${account.username}`, body) : post('api/user', body);
    },
    done: 'Saved the account.',
  });
}

const destroy = name => deleteDialog({ kind: 'account', name, run: () => remove(url`api/user/${name}`) });

export const accounts = {
  path: '/accounts', title: 'Console accounts', group: 'Administration', icon: 'person-gear', scope: 'user',
  load: () => Promise.all([get('api/user'), get('api/role')]),
  view: ({ data: [rows, roles] }) => [
    heading('Console accounts', {
      note: 'Accounts for this console and the management API',
      actions: may('user', 'create')
        && button('Create account', () => edit(roles), { icon: 'plus-lg', kind: 'primary' }),
    }),
    table({
      title: 'All accounts',
      rows,
      columns: [
        { title: 'User', value: one => one.username },
        { title: 'Role', value: one => one.roles.join(', ') },
        { title: 'Full name', value: one => one.name, minor: true },
        { title: 'Email', value: one => one.email, minor: true },
        { title: 'State', value: one => state(one)[1], cell: one => badge(...state(one)) },
      ],
      actions: may('user', 'update') && (one => [
        !isOwn(one) && { label: 'Delete', icon: 'trash', run: () => destroy(one.username) },
        { label: 'Edit', icon: 'pencil', run: () => edit(roles, one) },
      ]),
    }),
  ],
};

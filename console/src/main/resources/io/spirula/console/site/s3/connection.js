// The key with which the manager's console uses the gateway. A gateway's own console has none.
import { get, put } from '../api.js';
import { session } from '../session.js';
import { useData } from '../ui/data.js';
import { formDialog } from '../ui/dialog.js';
import { h } from '../ui/view.js';
import { button, card, commandLine, heading, link } from '../ui/widgets.js';
import { mayChange } from './gateway.js';

/** The title and the explanation for each error that says that the console cannot use the gateway at all. */
const FAILURES = {
  not_connected: ['No gateway is connected', 'The console needs a user, and the address of a gateway.'],
  InvalidAccessKeyId: ['The gateway does not know the console\'s key', 'Somebody has deleted the key or its user.'],
  SignatureDoesNotMatch: ['The gateway refuses the console\'s key', 'Its secret key has changed.'],
  UserSuspended: ['The console\'s user is suspended', 'The console needs another user.'],
  bad_gateway: ['The gateway does not answer'],
};

export const isConnectionFailure = error =>
  session.server === 'manager' && Object.hasOwn(FAILURES, error.code ?? '');

/** Returns whether a user has the console's key, and if so, that key. */
export async function consoleKeyOf(user) {
  const name = session.server === 'manager' && (await get('api/rgw/gateway')).access_key;
  return user.keys.find(key => key.access_key === name);
}

export const useKey = ({ access_key, secret_key }) => put('api/rgw/gateway/key', { access_key, secret_key });

const enterKey = () => formDialog({
  title: 'Use another key',
  text: 'The key must belong to an administrator of the gateway.',
  fields: [
    { name: 'access_key', label: 'Access key', required: true },
    { name: 'secret_key', label: 'Secret key', type: 'password', required: true },
  ],
  run: useKey,
});

function Repair() {
  const { data } = useData(() => get('api/rgw/gateway'), []);
  return data && [
    data.connected && mayChange() && h('p', {}, button('Use another key', enterKey, { icon: 'key' })),
    h('p.mb-1', {}, data.repair.text),
    commandLine(data.repair.command, data.repair.host),
  ];
}

/** Returns a page that says how to end such a failure. */
export function connectionAdvice(title, error) {
  const [finding, explanation] = FAILURES[error.code];
  return [heading(title), card(finding, explanation
    ? [h('p', {}, explanation), h(Repair)]
    : [h('p', {}, error.message), link('#/gateways', 'See which gateways are down, and how to start them.')])];
}

import { parse } from './router.js';
import { logIn, session } from './session.js';
import { h, useLayoutEffect, useRef, useState } from './ui/view.js';
import { notice } from './ui/widgets.js';

/** The login page. A manager asks for an account, and a gateway for an access key. */
export function Login() {
  const isGateway = session.server === 'gateway';
  // Anybody can write a link to this page, so the address supplies no text.
  const ssoFailed = parse(location.hash).query.has('error');
  const [error, setError] = useState(ssoFailed ? "Single sign-on failed. The server's log has the reason." : '');
  const form = useRef();
  useLayoutEffect(() => {
    document.title = 'Log in – Spirula';
    form.current.elements.username.focus();
  }, []);

  async function submit(event) {
    event.preventDefault();
    const { username, password } = form.current.elements;
    try {
      await logIn(username.value, password.value);
    } catch (e) {
      setError(e.message);
      password.select();
    }
  }

  const field = (name, label, more) => h('div.mb-3', {},
    h('label.form-label', { for: name }, label),
    h('input.form-control', { id: name, name, required: true, autocapitalize: 'none', ...more }));
  return h('main.login', { 'data-page': '/login' },
    h('form.card.p-4.shadow-sm', { ref: form, onSubmit: submit },
      h('img.mx-auto', { src: 'icon.svg', alt: '', width: 56, height: 56 }),
      h('h1.text-center.mt-2', {}, 'Spirula'),
      h('p.text-center.text-body-secondary', {},
        isGateway ? 'Log in to your object storage' : 'Log in to your cluster'),
      field('username', isGateway ? 'Access key' : 'User', { autocomplete: 'username' }),
      field('password', isGateway ? 'Secret key' : 'Password', { type: 'password', autocomplete: 'current-password' }),
      error && notice('danger', error),
      h('button.btn.btn-primary', {}, 'Log in'),
      session.sso && h('a.btn.btn-plain.mt-2', { href: 'api/auth/oidc/login' }, 'Log in with single sign-on'),
      !isGateway && h('p.small.text-center.text-body-secondary.mt-3.mb-0', {},
        'The first account comes from ', h('code.text-nowrap', {}, 'ceph dashboard ac-user-create'), '.')));
}

import { endIfExpired } from '../session.js';
import { h, render } from './view.js';

const SHOWN_MAX = 3;
const SHOWN_MS = 5000;
let shown = [];

function show(toasts) {
  shown = toasts;
  render(shown.map(one => h(`div.alert.alert-${one.kind}.d-flex.gap-3.shadow.mb-0`, { key: one },
    h('span.me-auto', {}, one.text),
    h('button.btn-close.flex-shrink-0', { 'aria-label': 'Dismiss', onClick: () => dismiss(one) }))),
  document.getElementById('toasts'));
}

const dismiss = one => show(shown.filter(other => other !== one));

/** Shows a short message. One of the kind 'danger' stays until the user dismisses it. */
export function toast(text, kind = 'success') {
  const one = { text, kind };
  show([...shown, one].slice(-SHOWN_MAX));
  if (kind !== 'danger') {
    setTimeout(() => dismiss(one), SHOWN_MS);
  }
}

/** Runs an action, and shows its error as a toast. */
export async function attempt(action) {
  try {
    await action();
  } catch (error) {
    if (!endIfExpired(error)) {
      toast(error.message, 'danger');
    }
  }
}

addEventListener('userchange', () => show([]));

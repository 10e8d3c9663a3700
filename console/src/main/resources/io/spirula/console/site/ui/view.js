export const { Fragment, render } = globalThis.preact;
export const { useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } = globalThis.preactHooks;

/**
 * Returns a Preact element. Strings among the children are always text, never HTML.
 *
 * @param type a component, or a tag with optional classes, such as 'div.card.mb-3'
 */
export function h(type, props, ...children) {
  if (typeof type !== 'string' || !type.includes('.')) {
    return globalThis.preact.h(type, props, ...children);
  }
  const [tag, ...classes] = type.split('.');
  return globalThis.preact.h(tag, { ...props, class: [...classes, props?.class || ''].join(' ').trim() }, ...children);
}

/** Calls a listener for each event of a type on the window, while the component is shown. */
export function useWindowEvent(type, listener) {
  useLayoutEffect(() => {
    addEventListener(type, listener);
    return () => removeEventListener(type, listener);
  });
}

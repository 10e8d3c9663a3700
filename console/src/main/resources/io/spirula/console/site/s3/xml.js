// Converts between the gateway's XML and plain objects. An element that is repeated becomes an array.

// The parsed documents are only read, and never become a part of the page.
const policy = globalThis.trustedTypes?.createPolicy('xml', { createHTML: text => text });

/** Returns the root element of a document. */
export function parseXml(text) {
  const parsed = new DOMParser().parseFromString(policy?.createHTML(text) ?? text, 'application/xml');
  if (parsed.querySelector('parsererror')) {
    throw new Error("The gateway's answer is not valid XML.");
  }
  return parsed.documentElement;
}

/** Returns an element's text, or its children by their names. */
export function toObject(element) {
  const children = {};
  for (const child of element.children) {
    (children[child.localName] ??= []).push(toObject(child));
  }
  return element.childElementCount === 0
    ? element.textContent
    : Object.fromEntries(Object.entries(children).map(([name, all]) => [name, all.length === 1 ? all[0] : all]));
}

export const fromXml = text => toObject(parseXml(text));

/** Returns the values of an element that may be missing or repeated. */
export const all = value => [value ?? []].flat();

/** Returns the XML of an object. Undefined values are left out. */
export const toXml = value => (typeof value === 'object'
  ? Object.entries(value).flatMap(([name, child]) => all(child).map(one => `<${name}>${toXml(one)}</${name}>`)).join('')
  : `${value}`.replace(/[<>&\r\n\t]/g, character => `&#${character.charCodeAt(0)};`));

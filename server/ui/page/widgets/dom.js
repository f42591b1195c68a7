// Builds elements, and updates them in place. A string always becomes a text node, never markup.

/** @typedef {Node | string | false | null | undefined} Leaf */
/** @typedef {Leaf | (Leaf | Leaf[])[]} Child */
/**
 * Attributes. `false` and null leave one out. `onclick` is a function, `class` adds to the classes,
 * and `style` is an object, because the content security policy refuses that attribute.
 * @typedef {Record<string, any>} Attributes
 */

/** @param {Child[]} children  @returns {Node[]} */
const nodesOf = (children) => children.flat(2).flatMap((child) =>
  (typeof child === 'string' ? child && [new Text(child)] : child && [child]) || []);

/**
 * @param {HTMLElement | SVGElement} element  @param {Attributes} attributes
 * @param {Child[]} children
 */
function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === false || value === null || value === undefined) continue;
    if (name === 'onclick') element.onclick = value;
    else if (name === 'style') Object.assign(element.style, value);
    else if (name === 'class') element.classList.add(...value.split(' ').filter(Boolean));
    else element.setAttribute(name, value === true ? '' : value);
  }
  for (const node of nodesOf(children)) element.append(node);
  return element;
}

/**
 * @template {string} Selector  @param {Selector} selector a tag and its classes: "button.primary"
 * @param {Attributes} attributes  @param {...Child} children
 * @returns {HTMLElementTagNameMap[(Selector extends `${infer Tag}.${string}` ? Tag : Selector) &
 *   keyof HTMLElementTagNameMap]}
 */
export function h(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = document.createElement(tag);
  if (classes.length > 0) element.className = classes.join(' ');
  return /** @type {any} */ (filled(element, attributes, children));
}

/** @param {string} tag  @param {Attributes} attributes  @param {...Child} children */
export const svg = (tag, attributes, ...children) =>
  filled(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @param {string} id of an element of index.html */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {HTMLElement} old  @param {HTMLElement} fresh */
function update(old, fresh) {
  for (const name of old.getAttributeNames()) {
    if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const {name, value} of fresh.attributes) {
    if (old.getAttribute(name) === value) continue;
    if (name === 'style') old.style.cssText = fresh.style.cssText;
    else old.setAttribute(name, value);
  }
  old.onclick = fresh.onclick;
  show(old, [...fresh.childNodes]);
}

// A click acts on what the user has pressed. So the part of the page around a pressed link, button
// or row stays as it is until the click has had its effect.
/** @type {Element | null} */
let pressed = null;
/** @type {Map<Element, Child[]>} */
const postponed = new Map();
let releaseTimer = 0;
// A touch screen sends the click a moment after the finger has lifted.
const CLICK_DELAY_MS = 300;

function release() {
  clearTimeout(releaseTimer);
  pressed = null;
  for (const [parent, children] of postponed) show(parent, ...children);
  postponed.clear();
}

/** @param {number} ms */
const releaseAfter = (ms) => () => {
  clearTimeout(releaseTimer);
  releaseTimer = setTimeout(release, ms);
};

addEventListener('pointerdown', ({target}) => {
  clearTimeout(releaseTimer);
  pressed = /** @type {Element} */ (target).closest('a, button, [role=treeitem]');
  if (!pressed) release();
}, true);
addEventListener('pointerup', releaseAfter(CLICK_DELAY_MS), true);
for (const type of ['click', 'pointercancel', 'contextmenu']) {
  addEventListener(type, releaseAfter(0), true);
}
addEventListener('blur', release);

/** @param {Node} node */
const idOf = (node) => (node instanceof Element ? node.getAttribute('data-id') : null);

/**
 * Makes the content of `parent` equal to `children`. It keeps the nodes that fit, so that a live
 * view does not take away the focus, a selection, or the button under the pointer. So the children
 * must be new: keep no reference to them. A row with a "data-id" never turns into another row.
 * @param {Element} parent  @param {...Child} children
 */
export function show(parent, ...children) {
  if (parent.contains(pressed)) return void postponed.set(parent, children);
  postponed.delete(parent);
  const nodes = nodesOf(children);
  const ids = new Set([null, ...nodes.map(idOf)]);
  for (const old of [...parent.childNodes]) if (!ids.has(idOf(old))) old.remove();
  const olds = [...parent.childNodes];
  let used = 0;
  for (const fresh of nodes) {
    const old = olds[used];
    if (!old || idOf(old) !== idOf(fresh)) {
      parent.insertBefore(fresh, old ?? null);
      continue;
    }
    ++used;
    if (old.nodeName !== fresh.nodeName) old.replaceWith(fresh);
    else if (old instanceof Element) update(/** @type {any} */ (old), /** @type {any} */ (fresh));
    else if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
  }
  for (const old of olds.slice(used)) old.remove();
}

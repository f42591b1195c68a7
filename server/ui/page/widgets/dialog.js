// Modal dialogs. The browser keeps the focus inside, closes them with Escape, and returns the
// focus.
import {byId, h, show} from './dom.js';
import {button, iconButton, messageOf} from './parts.js';

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {string | (() => string)} Label A function is asked again when a field changes. */

const TOAST_MS = 12_000;
let toastTimer = 0;

/**
 * @typedef {object} Form
 * @property {Label} title
 * @property {Child} body
 * @property {Label} action The label of the button that submits.
 * @property {string} [refusal] The label of the button that cancels.
 * @property {() => Promise<boolean | void>} submit An error or false keeps the dialog open.
 * @property {boolean} [isDangerous] The focus then begins on Cancel.
 * @property {() => boolean} [isPossible] False disables the button that submits.
 * @property {() => boolean} [hasUnsavedInput] Cancel and Escape then ask first, and so does the
 *   browser before it leaves the page.
 */

/** @param {Label} label */
const textOf = (label) => (typeof label === 'string' ? label : label());

/** @param {HTMLDialogElement} dialog  @returns {Promise<boolean>} true if it closes with "done" */
function showUntilClosed(dialog) {
  byId('app').append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === 'done');
    };
  });
}

/**
 * The first click of a double click has opened or closed a dialog. The second one was not meant
 * for the button that is now under the pointer.
 * @param {MouseEvent} event
 */
function ignoreSecondClick(event) {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}

let isAsking = false;

/**
 * A dialog that must read first leaves time for another click. That click does nothing.
 * @template {unknown[]} Arguments  @param {(...all: Arguments) => Promise<unknown>} ask
 * @returns {(...all: Arguments) => Promise<void>} which shows the errors of the reading
 */
export const oneAtATime = (ask) => async (...all) => {
  if (isAsking) return;
  isAsking = true;
  await ask(...all).catch((error) => toast(messageOf(error)));
  isAsking = false;
};

const askToDiscard = () => openForm({
  title: 'Discard what you have typed?', body: h('p', {}, 'It has not been saved.'),
  action: 'Discard', refusal: 'Keep editing', isDangerous: true, submit: async () => {},
});

/** @param {Form} form  @returns {Promise<boolean>} true if it was submitted with success */
export function openForm({title, body, action, submit, refusal = 'Cancel', isDangerous = false,
  isPossible = () => true, hasUnsavedInput}) {
  const leave = async () => {
    if (!hasUnsavedInput?.() || await askToDiscard()) dialog.close();
  };
  const heading = h('h2');
  const problem = h('p.problem', {role: 'alert'});
  const cancel = button(refusal, leave, {autofocus: isDangerous});
  const accept = h('button', {class: isDangerous ? 'danger' : 'primary'});
  const foot = h('div.dialog-foot', {}, cancel, accept);
  foot.addEventListener('click', ignoreSecondClick, true);
  const form = h('form', {}, heading, h('div.dialog-body', {}, body), problem, foot);
  const dialog = h('dialog.form', {}, form);
  const label = () => {
    show(heading, (dialog.ariaLabel = textOf(title)));
    show(accept, textOf(action));
    accept.disabled = !isPossible();
  };
  form.onchange = label;
  label();
  if (!form.querySelector('[autofocus]')) accept.autofocus = true;

  form.onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (cancel.disabled || accept.disabled) return;
    cancel.disabled = true;
    accept.setAttribute('aria-busy', 'true');
    show(problem);
    try {
      if (await submit() !== false) dialog.close('done');
    } catch (error) {
      show(problem, messageOf(error));
    }
    cancel.disabled = false;
    accept.removeAttribute('aria-busy');
  };
  const hasWork = () => cancel.disabled || hasUnsavedInput?.();
  dialog.onkeydown = (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      form.requestSubmit();
    } else if (event.key === 'Escape' && hasWork()) {
      event.preventDefault();
      if (!cancel.disabled) leave();
    }
  };
  const open = new AbortController();
  addEventListener('beforeunload', (event) => hasWork() && event.preventDefault(), open);
  addEventListener('pagehide', () => open.abort(), open);
  return showUntilClosed(dialog).finally(() => open.abort());
}

/**
 * Reports something that the user must not miss.
 * @param {string} title  @param {Child} body
 */
export function inform(title, body) {
  const close = button('Close', () => dialog.close(), {class: 'primary', autofocus: true});
  const dialog = h('dialog.form', {'aria-label': title}, h('form', {}, h('h2', {}, title),
    h('div.dialog-body', {}, body), h('div.dialog-foot', {}, close)));
  showUntilClosed(dialog);
}

/**
 * Reports at the foot of the page for some seconds.
 * @param {...Child} content
 */
export function toast(...content) {
  const hide = () => show(byId('toast'));
  show(byId('toast'), h('div.toast', {}, ...content, iconButton('close', 'Dismiss', hide)));
  clearTimeout(toastTimer);
  toastTimer = setTimeout(hide, TOAST_MS);
}

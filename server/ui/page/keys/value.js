// Shows a value as text, formatted JSON, YAML, or hexadecimal. Kubernetes' objects show as YAML.
import {decode, mayBeObject} from '../api/objects.js';
import {asText, boundary, hexDump, toArray} from '../data/bytes.js';
import {coloured, syntaxOf} from '../data/colours.js';
import {hasCrlf} from '../data/editable.js';
import {printKey} from '../data/escapes.js';
import {formatJson} from '../data/json.js';
import {size} from '../data/units.js';
import {h, show} from '../widgets/dom.js';
import {
  badge, button, choice, colouredText, emptyState, iconButton, keyText, loading, notice, valueText,
} from '../widgets/parts.js';

/** @typedef {import('../data/bytes.js').Bytes} Bytes */
/** @typedef {import('../api/reads.js').KeyValue} KeyValue */
/** @typedef {import('../api/objects.js').Decoded} Decoded */

// A browser takes seconds to lay out megabytes.
const FIRST_BYTES = 32_000;
/** @type {Decoded} */
const NO_OBJECT = {yaml: '', warnings: [], problem: ''};

/**
 * @param {Bytes} value  @param {Bytes} yaml of its object
 * @returns {Map<string, Bytes>} what each form shows; the best one first
 */
function formsOf(value, yaml) {
  const forms = new Map();
  if (yaml) forms.set('YAML', yaml);
  const syntax = syntaxOf(value);
  const text = hasCrlf(value) ? value.replaceAll('\r\n', '\n') : value;
  if (syntax && !forms.has(syntax)) forms.set(syntax, syntax === 'JSON' ? formatJson(value) : text);
  if (asText(value) === null) forms.set('Hex', value);
  forms.set('Text', text);
  return forms.set('Hex', value);
}

/** @param {Bytes} yaml  @param {string} name with its indent  @returns {Bytes} */
const scalarOf = (yaml, name) =>
  new RegExp(`^${name}: (["']?)(.*)\\1$`, 'm').exec(yaml)?.[2] ?? '';

/** @param {Bytes} value  @param {Bytes} yaml of its object */
function labelsOf(value, yaml) {
  const [kind, apiVersion] = ['kind', 'apiVersion'].map((each) => scalarOf(yaml, each));
  if (kind) {
    const metadata = yaml.split(/^(?=\S)/m).find((part) => part.startsWith('metadata:')) ?? '';
    const [namespace, name] = ['  namespace', '  name'].map((each) => scalarOf(metadata, each));
    return [badge(keyText(kind), 'accent kind'), h('span.muted', {}, keyText(apiVersion)),
      h('span', {}, keyText(namespace ? `${namespace}/${name}` : name))];
  }
  if (value.startsWith('k8s:enc:')) return [badge('Encrypted by Kubernetes')];
  return [asText(value) === null ? badge('Binary') : hasCrlf(value) && badge('CRLF')];
}

/** @param {string} title  @param {string} reason may be empty */
const warningOf = (title, reason) => reason !== '' &&
  notice({level: 'warning', title, advice: `${reason[0].toUpperCase()}${reason.slice(1)}.`});

/** @param {string} form  @param {Bytes} bytes */
function contentOf(form, bytes) {
  if (form === 'Hex') return hexDump(bytes);
  if (form !== 'JSON' && form !== 'YAML') return valueText(bytes);
  return coloured(form, bytes.split('\n'))
    .map((parts, at) => [at > 0 && '\n', ...colouredText(parts)]);
}

/**
 * The type keeps the browser from showing the value as a page.
 * @param {KeyValue} kv
 */
function download({key, value}) {
  const href = URL.createObjectURL(new Blob([toArray(value)], {type: 'application/octet-stream'}));
  h('a', {href, download: printKey(key).split('/').pop() || 'value'}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export class ValueView {
  element = h('div.value');
  /** @type {KeyValue | undefined} */
  kv;
  shownRevision = 0;
  chosen = '';
  bytesShown = FIRST_BYTES;

  /** @param {KeyValue} kv  @returns the element, which then shows the value */
  of(kv) {
    if (kv !== this.kv) this.load((this.kv = kv));
    return this.element;
  }

  /** @param {KeyValue} kv The previous value stays in sight until this one is decoded. */
  async load(kv) {
    if (!mayBeObject(kv.value)) return this.draw(kv, NO_OBJECT);
    if (!this.element.firstChild) show(this.element, loading());
    const decoded = await decode(kv.value);
    // A busy key may change faster than it is decoded.
    if (kv === this.kv || kv.modRevision > this.shownRevision) this.draw(kv, decoded);
  }

  /** @param {KeyValue} kv  @param {Decoded} decoded */
  draw(kv, decoded) {
    const {yaml, warnings, problem} = decoded;
    this.shownRevision = kv.modRevision;
    if (kv.value === '') return show(this.element, emptyState('key', 'The value is empty'));
    const forms = formsOf(kv.value, yaml);
    const form = forms.has(this.chosen) ? this.chosen : [...forms.keys()][0];
    const bytes = forms.get(form) ?? '';
    const end = form === 'Hex' ? this.bytesShown : boundary(bytes, this.bytesShown);
    /** @param {object} change */
    const redraw = (change) => Object.assign(this, change).draw(kv, decoded);
    show(this.element,
      h('div.tools', {},
        choice('Show as', [...forms.keys()], form, (chosen) => redraw({chosen})),
        h('div.labels', {}, labelsOf(kv.value, yaml)),
        iconButton('download', 'Download the value', () => download(kv))),
      warningOf('This value cannot be decoded', problem),
      warningOf('Partly decoded', warnings.join('; ')),
      h('pre', {class: form.toLowerCase(), tabindex: 0, 'aria-label': 'Value'},
        contentOf(form, bytes.slice(0, end))),
      bytes.length > end && button(`Show more (${size(bytes.length - end)} left)`,
        () => redraw({bytesShown: this.bytesShown * 4})));
  }
}

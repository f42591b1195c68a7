// Recognises the objects of Kubernetes. It stores custom resources as JSON, and its own kinds as
// "k8s\0" and the protobuf message runtime.Unknown: 1 {1: apiVersion, 2: kind}, 2: the object.
import {fromText} from './bytes.js';
import {parseJson} from './json.js';
import {bytesAt, fieldsOf, printFields} from './protobuf.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {{kind: Bytes, apiVersion: Bytes, name: Bytes, namespace: Bytes}} KubernetesObject */

const MAGIC = 'k8s\0';

/** @type {import('./protobuf.js').Names} */
const PAIR = {1: ['key'], 2: ['value']};
/** @type {import('./protobuf.js').Names} */
const TIME = {1: ['seconds'], 2: ['nanos']};
/** @type {import('./protobuf.js').Names} All kinds begin with ObjectMeta. */
const OBJECT = {
  1: ['metadata', {
    1: ['name'], 2: ['generateName'], 3: ['namespace'], 5: ['uid'], 6: ['resourceVersion'],
    7: ['generation'], 8: ['creationTimestamp', TIME], 9: ['deletionTimestamp', TIME],
    11: ['labels', PAIR], 12: ['annotations', PAIR], 13: ['ownerReferences'], 14: ['finalizers'],
    17: ['managedFields'],
  }],
};

/** @param {unknown} member */
const textOf = (member) => (typeof member === 'string' ? fromText(member) : '');

/** @param {Bytes} value  @returns {KubernetesObject | null} */
export function kubernetesObject(value) {
  let object;
  if (value.startsWith(MAGIC)) {
    const envelope = value.slice(MAGIC.length);
    const type = bytesAt(envelope, 1);
    const metadata = bytesAt(bytesAt(envelope, 2), 1);
    object = {apiVersion: bytesAt(type, 1), kind: bytesAt(type, 2),
      name: bytesAt(metadata, 1), namespace: bytesAt(metadata, 3)};
  } else {
    const json = parseJson(value);
    object = {apiVersion: textOf(json?.apiVersion), kind: textOf(json?.kind),
      name: textOf(json?.metadata?.name), namespace: textOf(json?.metadata?.namespace)};
  }
  return object.apiVersion && object.kind ? object : null;
}

/** @param {Bytes} value  @returns {Bytes | null} null unless it is an object in protobuf */
export function kubernetesFields(value) {
  const object = value.startsWith(MAGIC) ? bytesAt(value.slice(MAGIC.length), 2) : '';
  const fields = object ? fieldsOf(object) : null;
  return fields && printFields(fields, OBJECT);
}

/** @param {Bytes} value */
export const isEncryptedByKubernetes = (value) => value.startsWith('k8s:enc:');

import {actionBar, field, openDialog, select} from './dialog.js';
import {element} from './elements.js';
import {indented} from './json-text.js';
import {link, remember} from './place.js';
import {act, askPreview} from './server.js';

/** @import {Subject, Version} from './schemas.js' */

/** @type {Record<string, string>} */
export const TYPES = {AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema'};
const LEVELS = ['BACKWARD', 'BACKWARD_TRANSITIVE', 'FORWARD', 'FORWARD_TRANSITIVE', 'FULL', 'FULL_TRANSITIVE', 'NONE'];
const ABOUT_LEVELS = 'With BACKWARD, a new version must read the records of the latest one. With FORWARD, the latest must read those of the new one, '
  + 'and FULL demands both. A transitive level compares with all versions.';

/**
 * @param {string | undefined} topic whose subjects the list shows
 * @param {() => string} level the present default
 */
export function subjectListActions(topic, level) {
  return actionBar({
    'Register a schema': () => register(topic ? `${topic}-value` : '', null),
    ...topic ? {} : {
      'Set the default compatibility': () => openDialog('Set the default compatibility', levelFields(level(), []), 'Set',
        values => act('set-default-compatibility', values)),
    },
  }, {isAdministration: true});
}

/**
 * @param {string} subject
 * @param {() => ?Subject} found null until the registry has answered
 */
export function subjectActions(subject, found) {
  return actionBar({
    'Register a version': () => register(subject, found()?.shown ?? null),
    'Set the compatibility': () => openDialog(`Set the compatibility of ${subject}`,
      levelFields(found()?.compatibility, [['default', 'the default, without any config of its own']]), 'Set',
      ({level}) => act('set-compatibility', {subject, level})),
    'Delete versions': () => remove(subject, found()),
  }, {isAdministration: true});
}

/**
 * @param {string | undefined} present
 * @param {[string, string][]} more options
 */
function levelFields(present, more) {
  /** @type {[string, string][]} */
  const levels = LEVELS.map(level => [level, level]);
  return [select('Level', 'level', [...levels, ...more], present), element('p.hint', {}, ABOUT_LEVELS)];
}

/**
 * @param {string} subject
 * @param {?Version} template
 */
function register(subject, template) {
  const text = (/** @type {HTMLElement} */ labelled, /** @type {string} */ value) => {
    labelled.querySelector('textarea')?.append(value);
    return labelled;
  };
  openDialog('Register a schema', [
    field('Subject', 'subject', {required: true, value: subject, placeholder: 'orders-value'}),
    select('Type', 'schemaType', Object.entries(TYPES), template?.schemaType),
    text(field('Schema', 'schema', {required: true, rows: 14}, 'textarea'), template ? indented(template.schema, false) ?? template.schema : ''),
    text(field('References, one NAME=SUBJECT or NAME=SUBJECT@VERSION a line', 'references', {rows: 2}, 'textarea'),
      (template?.references ?? []).map(used => `${used.name}=${used.subject}@${used.version > 0 ? used.version : 'latest'}`).join('\n')),
  ], 'Check', async values => {
    const form = {...values, subject: values.subject.trim()};
    /** @type {{result: string, sentence: string, messages: string[]}} */
    const {result, sentence, messages} = await askPreview('register-schema', form);
    if (result !== 'new' && result !== 'compatible') {
      throw new Error([sentence, ...messages].join('\n'));
    }
    return {question: [element('p', {}, sentence)], label: 'Register it', isHarmless: true, run: () => act('register-schema', form)};
  });
}

/**
 * @param {string} subject
 * @param {?Subject} found
 */
function remove(subject, found) {
  /** @type {[string, string][]} */
  const versions = (found?.versions ?? []).map(number => [String(number), `version ${number}`]);
  openDialog(`Delete versions of ${subject}`, [
    select('Delete', 'version', [...versions, ['', 'all versions']], String(found?.shown.version)),
  ], 'Continue', async ({version}) => ({
    question: [element('p', {}, `This deletes ${version ? `version ${version}` : 'all versions'} of ${subject}. Consumers still find the schemas by their ids.`)],
    label: 'Delete',
    async run() {
      const done = await act('delete-schema', {subject, version, confirm: subject});
      if (version && versions.length > 1) {
        remember({version: '', compared: ''});
      } else {
        location.hash = link(['schemas']);
      }
      return done;
    },
  }));
}

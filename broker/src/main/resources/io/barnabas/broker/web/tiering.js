import {badge, element} from './elements.js';
import {bytes, count, duration} from './format.js';
import {Table} from './table.js';

/**
 * What the leader of a tiered partition says. Offsets are texts, because they may not fit into a number.
 *
 * @typedef {object} Tiering
 * @property {number} localBytes
 * @property {number} remoteBytes
 * @property {string} localStart
 * @property {string} tieredEnd
 * @property {number} uploadLagBytes
 * @property {?string} problem
 */

/** @typedef {Tiering & {partition: number}} Row */

/** @typedef {{backupAgeMs: ?number, partitions: {partition: number, tiering: ?Tiering}[]}} Topic */

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(one: Row) => string | number} value
 * @property {(one: Row) => Node | string} [show]
 * @property {boolean} [number]
 * @property {boolean} [wide]
 */

/** @type {Column[]} */
const COLUMNS = [
  {title: 'Partition', value: one => one.partition, number: true},
  {title: 'Problem', value: one => one.problem ?? '', show: one => one.problem ? badge('the store fails', 'bad') : 'none', wide: true},
  {title: 'Local size', value: one => one.localBytes, show: one => bytes(one.localBytes), number: true},
  {title: 'Remote size', value: one => one.remoteBytes, show: one => bytes(one.remoteBytes), number: true},
  {title: 'Local start', value: one => Number(one.localStart), show: one => count(BigInt(one.localStart)), number: true},
  {title: 'Tiered end', value: one => Number(one.tieredEnd), show: one => count(BigInt(one.tieredEnd)), number: true},
  {title: 'Upload lag', value: one => one.uploadLagBytes, show: one => bytes(one.uploadLagBytes), number: true},
];

/**
 * @param {Topic} topic
 * @returns {Row[]}
 */
function rows(topic) {
  return topic.partitions.flatMap(({partition, tiering}) => tiering ? [{partition, ...tiering}] : []);
}

/**
 * Continues the line with the size of a topic; empty if it is not tiered.
 *
 * @param {Topic} topic
 */
export function tieringFacts(topic) {
  const tiered = rows(topic);
  const remote = tiered.reduce((total, one) => total + one.remoteBytes, 0);
  const backup = topic.backupAgeMs === null ? 'no backup' : `last backup ${duration(topic.backupAgeMs)} ago`;
  return tiered.length ? ` local · ${bytes(remote)} remote · ${backup}` : '';
}

/**
 * The first problem of a topic's partitions with the store, if there is one.
 *
 * @param {Topic} topic
 */
export function tieringNotice(topic) {
  const problem = rows(topic).find(one => one.problem)?.problem;
  return problem ? element('p.notice.bad', {}, problem) : null;
}

/** The table of the tiered partitions. It is hidden while there are none. */
export function tieringTable() {
  const table = new Table(COLUMNS, {name: 'tier', label: 'Tiered storage', sort: 'Partition'});
  const section = element('section', {hidden: true}, element('h2', {}, 'Tiered storage'), table.element);
  return {
    element: section,
    /** @param {Topic} topic */
    show(topic) {
      const tiered = rows(topic);
      section.hidden = !tiered.length;
      table.update(tiered);
    },
  };
}

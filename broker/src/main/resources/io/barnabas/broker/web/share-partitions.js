import {badge, element, emptyState} from './elements.js';
import {count, counted, duration} from './format.js';
import {link} from './place.js';
import {Table} from './table.js';

/**
 * Where a share group stands in a partition. What the brokers do not tell is null.
 *
 * @typedef {object} Progress
 * @property {string} topic
 * @property {number} partition
 * @property {?number} start
 * @property {?number} end
 * @property {?number} lag
 * @property {number} members
 * @property {?number} inFlight
 * @property {?number} redeliveries
 * @property {?boolean} blocked
 * @property {?string} holder the id of the member that holds the record at the start
 * @property {?string} client
 * @property {?string} host
 * @property {?number} heldMs
 */

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(one: Progress) => string | number | null} value
 * @property {(one: Progress) => Node | string} [show]
 * @property {boolean} [number]
 * @property {boolean} [wide]
 */

/**
 * @param {string} title
 * @param {(one: Progress) => ?number} value
 * @returns {Column}
 */
function numbers(title, value) {
  return {title, value, show: one => count(value(one)), number: true};
}

/** @param {Progress} one */
function holder(one) {
  if (one.holder === null) {
    return one.inFlight === null ? '–' : 'nobody';
  }
  const who = one.client === null || one.host === null ? one.holder : `${one.client} at ${one.host.replace(/^\//, '')}`;
  return `${who} for ${duration(one.heldMs)}`;
}

/** The partitions of a share group, with the member that holds the first unfinished record of each. */
export function sharePartitionTable() {
  /** @type {Column[]} */
  const columns = [
    {title: 'Topic', value: one => one.topic, show: one => element('a', {href: link(['topics', one.topic])}, one.topic), wide: true},
    {title: 'Partition', value: one => one.partition, number: true},
    numbers('Start', one => one.start),
    numbers('End', one => one.end),
    {title: 'Lag', value: one => one.lag, show: one => one.lag === null ? '–' : counted(one.lag, 'record'), number: true},
    numbers('Members', one => one.members),
    numbers('In flight', one => one.inFlight),
    numbers('Redeliveries', one => one.redeliveries),
    {
      title: 'First record held by',
      value: one => one.heldMs,
      show: one => element('span', {title: one.holder}, one.blocked ? [badge('blocked', 'warning'), ' '] : null, holder(one)),
    },
  ];
  return new Table(columns, {
    label: 'Lag by partition',
    sort: '-Lag',
    filter: (/** @type {Progress} */ one) => `${one.topic} ${one.client ?? ''} ${one.holder ?? ''} ${one.blocked ? 'blocked' : ''}`,
    empty: emptyState('The group has no partitions yet.'),
  });
}

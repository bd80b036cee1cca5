import {badge, element, emptyState, fill} from './elements.js';
import {count, counted} from './format.js';
import {link} from './place.js';
import {ask} from './server.js';
import {Table} from './table.js';

/**
 * A reassignment under way.
 *
 * @typedef {object} Move
 * @property {string} topic
 * @property {number} partition
 * @property {number[]} from
 * @property {number[]} to
 * @property {?string} reason null unless the active controller has begun it
 */

/**
 * @typedef {object} Moves
 * @property {boolean} restricted
 * @property {?{state: string, sentence: string, waiting: number}} automatic null if the controller does not tell
 * @property {number} count
 * @property {Move[]} moves the first ones
 */

/**
 * @typedef {object} Column
 * @property {string} title
 * @property {(move: Move) => string | number} value
 * @property {(move: Move) => Node | string} [show]
 * @property {boolean} [number]
 * @property {boolean} [wide]
 */

/** @type {Record<string, string>} */
const KINDS = {idle: 'good', moving: 'info', waiting: 'warning', blocked: 'bad'};

/** @param {Moves} answer */
function summary({restricted, automatic, count: all, moves}) {
  if (restricted) {
    return ['Moves need the permission to describe the cluster.'];
  }
  return [
    automatic ? ['Automatic balance ', badge(automatic.state, KINDS[automatic.state]), ` ${automatic.sentence} `] : null,
    automatic?.waiting ? `Planned next: ${counted(automatic.waiting, 'move')}. ` : null,
    all > moves.length ? `The table has ${count(moves.length)} of ${counted(all, 'move')}.` : null,
  ];
}

/** The reassignments under way, and the state of the automatic balance. */
export function moveList() {
  /** @type {Column[]} */
  const columns = [
    {title: 'Topic', value: move => move.topic, show: move => element('a', {href: link(['topics', move.topic])}, move.topic)},
    {title: 'Partition', value: move => move.partition, number: true},
    {title: 'From brokers', value: move => move.from.join(', ')},
    {title: 'To brokers', value: move => move.to.join(', ')},
    {title: 'Reason', value: move => move.reason ?? 'Begun by a command, a tool or an earlier controller.', wide: true},
  ];
  const table = new Table(columns, {name: 'moves', label: 'Moves', sort: 'Topic', empty: emptyState('No replica is moving.')});
  const state = element('p');
  return {
    element: element('div', {}, element('h2', {}, 'Moves'), state, table.element),
    async refresh() {
      /** @type {Moves} */
      const answer = await ask('moves');
      fill(state, summary(answer));
      table.element.hidden = answer.restricted;
      table.update(answer.moves);
    },
  };
}

// Shows what barnabas doctor finds.
import {badge, element, renew} from './elements.js';
import {counted} from './format.js';
import {findingLink, withManualLinks} from './manual-links.js';
import {troubles} from './pulse.js';
import {ask} from './server.js';
import {session} from './session.js';

/** @typedef {{advice: string, command: ?string}} Remedy */
/** @typedef {{kind?: string, severity: 'critical' | 'warning', summary: string, evidence: string[], remedies: Remedy[]}} Finding */
/** @typedef {{findings: Finding[], muted: {kind: string, summary: string}[], unchecked: {subject: string, reason: string}[]}} Report */

const MAX_SHOWN = 10;
const PAUSE_MS = 10_000;
/** An open overview keeps the doctor busy for at most a fifth of the time. */
const PAUSE_FACTOR = 4;

/**
 * Updates a list of findings line by line, so that a command stays selected while an age beside it changes.
 *
 * @param {HTMLElement} list
 * @param {Finding[]} findings
 */
export function showFindings(list, findings) {
  const cards = findings.slice(0, MAX_SHOWN).map(card);
  if (findings.length > MAX_SHOWN) {
    cards.push(element('div.finding', {}, element('p.hint', {}, `${findings.length - MAX_SHOWN} more are not shown. Run barnabas doctor.`)));
  }
  cards.slice(0, list.children.length).forEach((one, index) => renew(list.children[index], [...one.children].map(line => line.cloneNode(true))));
  renew(list, cards);
}

/** @param {Finding} finding */
function card({kind, severity, summary, evidence, remedies}) {
  return element(`div.finding.notice.${severity === 'critical' ? 'bad' : 'warning'}`, {},
    element('p', {}, element('span.severity', {}, severity), ' ', element('strong', {}, summary), ' ', kind ? findingLink(kind) : null),
    evidence.map(sentence => element('p', {}, sentence)),
    remedies.map(({advice, command}) => element('p.remedy', {}, element('b', {}, 'Remedy: '), withManualLinks(advice), ' ', command && element('code', {}, command))),
    session() && remedies.some(remedy => remedy.command) ? element('p', {}, 'Add --command-config with your client file.') : null);
}

/** The findings of the whole cluster. The rest of a view does not wait for them. */
export function diagnosis() {
  const list = element('div');
  const checking = element('p.hint', {}, 'Checking the cluster …');
  const status = element('div', {}, checking);
  const reasons = element('ul');
  const gaps = element('details.hint', {hidden: true}, element('summary', {}, 'Not everything could be checked'), reasons);
  const mutedCount = element('summary');
  const mutedList = element('ul');
  const mutes = element('details.hint.muted', {hidden: true}, mutedCount, mutedList,
    element('p', {}, element('code', {}, 'barnabas doctor unmute'), ' takes a mute back.'));
  let isAsking = false;
  let dueMs = 0;
  let isAskingFirst = false;
  // The symptoms of now, of the last examination and its first stage, and of the whole report that is shown.
  let [current, examined, firstExamined, shown] = ['', '', '', ''];

  /**
   * @param {Report} report
   * @param {?HTMLElement} verdict
   */
  function show({findings, muted, unchecked}, verdict) {
    showFindings(list, findings);
    renew(status, verdict ? [verdict] : []);
    gaps.hidden = unchecked.length === 0;
    renew(reasons, unchecked.map(({subject, reason}) => element('li', {}, `${subject}: ${reason}`)));
    mutes.hidden = muted.length === 0;
    mutedCount.textContent = counted(muted.length, 'muted finding');
    renew(mutedList, muted.map(({kind, summary}) => element('li', {}, `${kind}: ${summary}`)));
  }

  /**
   * Shows the findings about nodes and partitions, unless a whole examination has been quicker.
   *
   * @param {string} symptoms
   */
  async function showFirst(symptoms) {
    isAskingFirst = true;
    /** @type {?Report} */
    const report = await ask('first-findings').catch(() => null);
    isAskingFirst = false;
    // Findings that are a moment old are better than none.
    if (report?.findings.length && shown !== current && troubles().length) {
      show(report, checking);
    }
    firstExamined = symptoms;
  }

  /** @param {string} symptoms */
  async function showAll(symptoms) {
    const beganMs = performance.now();
    isAsking = true;
    examined = symptoms;
    try {
      /** @type {Report} */
      const report = await ask('doctor');
      const isHealthy = report.findings.length + report.unchecked.length + troubles().length === 0;
      if (symptoms === current) {
        shown = symptoms;
        show(report, isHealthy ? element('p', {}, badge(report.muted.length ? 'no other problems found' : 'no problems found', 'good')) : null);
      } else if (report.findings.length) {
        show(report, checking);
      }
    } catch (error) {
      const reason = error instanceof Error ? error.message : error;
      show({findings: [], muted: [], unchecked: []}, element('p.notice.warning', {}, `The cluster could not be checked. ${reason}`));
    }
    isAsking = false;
    dueMs = performance.now() + Math.max(PAUSE_MS, PAUSE_FACTOR * (performance.now() - beganMs));
  }

  return {
    element: element('section.diagnosis', {'aria-label': 'Findings'}, list, status, mutes, gaps),
    /** @param {string} symptoms if they have changed, the cluster is examined again without a pause */
    refresh(symptoms) {
      if (symptoms !== current) {
        // The doctor takes longest in an outage, and its last verdict may have been green.
        renew(status, [checking]);
        current = symptoms;
        examined = shown = '';
      }
      if (troubles().length && !isAskingFirst && symptoms !== firstExamined && symptoms !== shown) {
        showFirst(symptoms);
      }
      if (!isAsking && (performance.now() >= dueMs || symptoms !== examined)) {
        showAll(symptoms);
      }
    },
  };
}

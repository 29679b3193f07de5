import { noApprovalAnswers } from '../approvals/approval.ts';
import type { ApprovalReason } from '../declaration/maintenance.ts';
import type { Plan } from '../plan.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import type { Disruption, Phase } from '../reconcile/step-base.ts';
import { describeStep } from '../reconcile/step.ts';
import { predict } from './predict.ts';

/** The rounds that are expected after the first round, assuming that every step succeeds and every approval is granted. */
export interface Forecast {
  rounds: ForecastRound[];
  /** Why the forecast ends here, as a sentence. */
  ends: string;
}

export interface ForecastRound {
  phase: Phase;
  steps: { title: string; disruption: Disruption; risk?: ApprovalReason }[];
}

/** Limits on the number of rounds, and on rounds × nodes, so that computing a forecast takes at most a few seconds. */
const maxForecastRounds = 20;
const maxForecastNodeRounds = 4_000;

function maxRoundsFor({ declaration }: Facts): number {
  return Math.max(2, Math.min(maxForecastRounds, Math.floor(maxForecastNodeRounds / declaration.nodes.length)));
}

/** Forecasts the next rounds by assuming that each step succeeds. The first round is the plan itself, and is left out. Pure. */
export function forecast(facts: Facts): Forecast {
  const approvals = { ...noApprovalAnswers, ...facts.approvals, stateOf: () => ({ state: 'approved' as const }) };
  const maxRounds = maxRoundsFor(facts);
  const rounds: ForecastRound[] = [];
  const earlierRounds = new Set<string>();
  let { observation } = facts;
  let plan = decide({ ...facts, approvals });
  while (plan.steps.length > 0) {
    if (rounds.length > maxRounds)
      return forecastFrom(rounds, `the forecast is limited to ${maxRounds} rounds; more rounds will follow`);
    const round = roundOf(plan);
    const text = JSON.stringify(round);
    if (earlierRounds.has(text))
      return forecastFrom(rounds, `later rounds depend on the result of "${round.steps[0]?.title}"`);
    earlierRounds.add(text);
    rounds.push(round);
    for (const step of plan.steps) observation = predict(step, { declaration: facts.declaration, observation });
    plan = decide({ ...facts, observation, approvals });
  }
  return forecastFrom(rounds, endReasonOf(plan));
}

const forecastFrom = (rounds: ForecastRound[], ends: string): Forecast => ({ rounds: rounds.slice(1), ends });

function roundOf({ phase, steps }: Plan): ForecastRound {
  return {
    phase,
    steps: steps.map((step) => ({
      title: describeStep(step),
      disruption: step.disruption,
      ...(step.risk && { risk: step.risk }),
    })),
  };
}

function endReasonOf({ blockers, waits }: Plan): string {
  const [blocker] = blockers;
  if (blocker) return `then the operation is blocked: ${blocker.because}`;
  const [wait] = waits;
  return wait ? `later rounds depend on ${wait.on}: ${wait.because}` : 'then the cluster is as declared';
}

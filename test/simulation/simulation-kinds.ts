import { rotationScheduleOf, runRotationSchedule } from './rotations/run-rotation-schedule.ts';
import { runSchedule } from './run-schedule.ts';
import { scheduleOf } from './schedules.ts';

/**
 * The kinds of simulation: changes to nodes and etcd members, or rotations of certificates and keys. `option` selects the kind in
 * `npm run simulate`.
 */
export const simulationKinds = {
  fleet: { scheduleOf, run: runSchedule, option: '' },
  rotations: { scheduleOf: rotationScheduleOf, run: runRotationSchedule, option: '--about rotations ' },
};

export type SimulationKind = keyof typeof simulationKinds;

export const isSimulationKind = (text: string): text is SimulationKind => text in simulationKinds;

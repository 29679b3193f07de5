import { rotationScheduleOf, runRotationSchedule } from './rotations/run-rotation-schedule.ts';
import { runSchedule } from './run-schedule.ts';
import { scheduleOf } from './schedules.ts';

/** What a schedule can be about: the fleet and its members, or the rotation of the fleet's certificates and keys. */
export const subjects = {
  fleet: { scheduleOf, run: runSchedule, option: '' },
  rotations: { scheduleOf: rotationScheduleOf, run: runRotationSchedule, option: '--about rotations ' },
};

export type Subject = keyof typeof subjects;

export const isSubject = (text: string): text is Subject => text in subjects;

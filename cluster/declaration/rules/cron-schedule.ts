import type { Finding } from '../problems/problem.ts';

/** One of the five fields of a cron schedule, as Temporal parses it. */
interface ScheduleField {
  /** Name of the field, for messages. */
  label: string;
  min: number;
  max: number;
  /** Names that may replace numbers. The first name stands for `min`. Any prefix of at least `minPrefixLength` characters is accepted. */
  names?: { words: readonly string[]; minPrefixLength: number };
}

const months = 'january february march april may june july august september october november december'.split(' ');
const weekdays = 'sunday monday tuesday wednesday thursday friday saturday'.split(' ');

const scheduleFields: readonly ScheduleField[] = [
  { label: 'minute', min: 0, max: 59 },
  { label: 'hour', min: 0, max: 23 },
  { label: 'day of month', min: 1, max: 31 },
  { label: 'month', min: 1, max: 12, names: { words: months, minPrefixLength: 3 } },
  { label: 'day of week', min: 0, max: 7, names: { words: weekdays, minPrefixLength: 2 } },
];

/** Refuses any schedule that Temporal would refuse, because with such a schedule the cluster would get no backups. */
export function scheduleFinding(text: string): Finding | undefined {
  const fieldTexts = text.split(' ');
  if (fieldTexts.length !== scheduleFields.length) return invalidSchedule('five cron fields, such as 30 2 * * *');
  const invalidField = scheduleFields.find((field, index) => !isValidField(fieldTexts[index] ?? '', field));
  return (
    invalidField &&
    invalidSchedule(`${invalidField.label} from ${invalidField.min} to ${invalidField.max}, such as 30 2 * * *`)
  );
}

const invalidSchedule = (want: string): Finding => ({
  code: 'invalid-schedule',
  want,
  hint: 'the fields are minute, hour, day of month, month and day of week, in UTC',
});

const isValidField = (text: string, field: ScheduleField): boolean =>
  text.split(',').every((part) => isRange(part, field));

/** Accepts `*`, `5` or `1-5`, each with an optional step, as in `1-5/2`. */
function isRange(text: string, field: ScheduleField): boolean {
  const [range = '', step = '1', ...moreSteps] = text.split('/');
  if (moreSteps.length > 0 || !(parseDigits(step) >= 1)) return false;
  if (range === '*') return true;
  const [first = '', last = first, ...moreEnds] = range.split('-');
  const [from, to] = [valueOf(first, field), valueOf(last, field)];
  return moreEnds.length === 0 && field.min <= from && from <= to && to <= field.max;
}

function valueOf(text: string, { min, names }: ScheduleField): number {
  const isName = names !== undefined && text.length >= names.minPrefixLength;
  const index = isName ? names.words.findIndex((word) => word.startsWith(text.toLowerCase())) : -1;
  return index === -1 ? parseDigits(text) : min + index;
}

const parseDigits = (text: string): number => (/^\d+$/.test(text) ? Number(text) : Number.NaN);

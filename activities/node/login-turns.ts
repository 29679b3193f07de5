/** Maximum number of concurrent logins. Each blocks this process for about 6 ms. */
const atOnce = 20;

/** A queued login. */
export interface LoginTicket {
  /** A login comes last if only a stream needs it, such as the watch's event stream. */
  wantedBy: 'a stream' | 'a call';
  /** While the login is queued, deadlines of the calls that wait for it are suspended. */
  state: 'queued' | 'not queued';
}

interface Waiting {
  ticket: LoginTicket;
  begin: () => void;
}

const waiting: Waiting[] = [];
let running = 0;

/**
 * Runs logins a few at a time, beginning with the logins that a call is waiting for. `giveWay` lets the next login begin before the
 * current login has ended, because a silent server costs this process nothing.
 */
export async function loginInTurn<T>(ticket: LoginTicket, login: (giveWay: () => void) => Promise<T>): Promise<T> {
  ticket.state = 'queued';
  await new Promise<void>((begin) => {
    waiting.push({ ticket, begin });
    beginNext();
  });
  ticket.state = 'not queued';
  let hasTurn = true;
  const giveWay = () => {
    if (!hasTurn) return;
    hasTurn = false;
    running -= 1;
    beginNext();
  };
  return login(giveWay).finally(giveWay);
}

function beginNext(): void {
  if (running >= atOnce) return;
  const urgent = waiting.findIndex(({ ticket }) => ticket.wantedBy === 'a call');
  const [next] = waiting.splice(Math.max(0, urgent), 1);
  if (next === undefined) return;
  running += 1;
  next.begin();
}

/** A conformance test that can't pass in the lab, whatever the cluster does. */
export interface Limit {
  /** A part of the test's name. */
  readonly test: string;
  readonly why: string;
}

/** The tests that are not run. A fault of the cluster never belongs here. docs/reference/conformance.md repeats the list. */
export const limits: readonly Limit[] = [
  {
    test: 'ImageVolume should succeed with pod and pull policy of Always',
    why: 'it expects Alpine Linux in the mounted image, and the lab builds its images from Debian',
  },
];

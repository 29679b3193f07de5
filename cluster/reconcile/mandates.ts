import type { Component } from '../components/component.ts';

/** The input that every mutating activity receives: the cluster, the revision of its declaration, and the fencing epoch (rule E-02). */
export interface Mandate {
  cluster: string;
  revision: number;
  epoch: number;
}

export interface NodeMandate extends Mandate {
  node: string;
}

export interface ComponentMandate extends NodeMandate {
  component: Component;
}

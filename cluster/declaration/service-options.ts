import type { z } from 'zod';
import type { configDocument } from './schema/component-config.ts';
import type { cniConfFields } from './schema/node-component-schema.ts';
import type { taintSchema } from './schema/node-schema.ts';
import type { optionsSchema } from './schema/options-schema.ts';
import type { mountSchema, serviceParams } from './schema/service-schema.ts';

/** Any JSON value in a component's configuration document. */
export type Json = z.output<z.ZodJSONSchema>;

/** A partial configuration document of a component (KubeletConfiguration and the like), merged over our defaults. */
export type ConfigDocument = z.output<ReturnType<typeof configDocument>>;

/** A bind mount that a user adds to a component. Both paths are absolute and normalised. */
export type Mount = z.output<ReturnType<typeof mountSchema>>;

/** The settings that a user may add to any component. `extra_args` holds one `--name=value` per entry, in the order given. */
export type ServiceParams = z.output<z.ZodObject<ReturnType<typeof serviceParams>>>;

export type Taint = z.output<typeof taintSchema>;

/** A file for /etc/cni/net.d. */
export type CniConfFile = z.output<typeof cniConfFields>;

/** Options by component, under the keys of cluster.yaml. */
export type Options = z.output<typeof optionsSchema>;
export type KubeApiOptions = Options['kube-api'];
export type KubeProxyOptions = Options['kube-proxy'];
export type KubeletOptions = Options['kubelet'];

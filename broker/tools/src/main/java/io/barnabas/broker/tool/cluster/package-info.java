/** {@code barnabas cluster}: runs a cluster on this machine, and shows the state of any cluster. */
package io.barnabas.broker.tool.cluster;

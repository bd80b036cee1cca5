/** Runs the share coordinator, and takes the calls of leaders and group coordinators to it, on whichever broker. */
package io.barnabas.broker.share.state;

/** Event loops that also run jobs, and the threads that stand in while a job stalls. */
package io.barnabas.broker.network.loop;

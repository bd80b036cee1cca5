/** Admin calls that are built on {@code Client}, and that it does not need itself. */
package io.barnabas.broker.client.admin;

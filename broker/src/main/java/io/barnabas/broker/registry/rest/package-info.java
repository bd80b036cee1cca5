/** The HTTP routes of the schema registry, and below them the service that runs its rules on its store. */
package io.barnabas.broker.registry.rest;

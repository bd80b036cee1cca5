/** The stored form of SCRAM users, and the users with which a new cluster begins. */
package io.barnabas.broker.security.users;

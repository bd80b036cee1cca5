/**
 * The types that the project's class loader and the broker's have in common. They refer to the JDK only. They are public
 * because two loaders use them, and are no API.
 */
package io.barnabas.junit.bridge;

package io.barnabas.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.extension.ExtendWith;

/** Starts a broker before the tests of a class, and passes it to test parameters of the type {@link Barnabas}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(BarnabasExtension.class)
public @interface WithBarnabas {
    /** Lines of a Kafka server.properties, such as {@code "num.partitions=3"}. */
    String[] value() default {};

    /** One broker for all classes of the test run that ask for a shared one with the same configuration. */
    boolean shared() default false;

    /** The number of brokers, from 1 to 9. */
    int nodes() default 1;

    /** Users in the form {@code "NAME:PASSWORD"}. With any, all clients must log in: see {@link Barnabas#clientConfig}. */
    String[] users() default {};

    /** ACLs such as {@code "allow alice producer topic:orders"}. Without any, each user may do everything. */
    String[] acls() default {};

    /** Whether each broker also serves a schema registry: see {@link Barnabas#schemaRegistryUrl()}. */
    boolean schemaRegistry() default false;
}

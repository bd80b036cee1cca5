package io.barnabas.broker.testing;

import java.net.URL;

import com.tngtech.archunit.core.domain.JavaClasses;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/** Only the client in client.http limits the time and the size of a whole response, so the product has no other. */
public final class HttpClientRule {
    private HttpClientRule() {}

    public static void check(JavaClasses product) {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.net.http")
                .check(product);
        noClasses()
                .that()
                .resideOutsideOfPackage("..client.http")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("javax?\\.net\\..*Https?URLConnection")
                .orShould()
                .callMethodWhere(target(owner(type(URL.class))).and(target(nameMatching("openConnection|openStream"))))
                .check(product);
    }
}

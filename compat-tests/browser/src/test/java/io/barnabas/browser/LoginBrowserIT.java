package io.barnabas.browser;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Logs in to the page of a secured cluster. */
@Tag("suite-browser")
class LoginBrowserIT {
    private static final String PROMPT = "Log in as a Kafka user.";

    @TempDir
    Path home;

    @Test
    @SuppressWarnings("try") // An interrupt while the cluster stops may end the test.
    void aVisitorLogsInSeesTheirTopicAndLogsOut() throws Exception {
        try (var cluster = Cluster.start(home.resolve("cluster"), 1, "--secure");
                var browser = Browser.start()) {
            addUserAndTopics(cluster.adminSettings());
            browser.downloadTo(home);
            browser.open(cluster.page(1) + "#/topics");
            browser.type("[name=user]", "shop");
            browser.type("[name=password]", "wrong", Keys.ENTER);
            browser.awaitText("The user or the password is wrong.");
            browser.screenshot("web-page-login");

            browser.run("document.querySelector('[name=password]').value = ''");
            browser.type("[name=password]", "secret", Keys.ENTER);
            browser.awaitText("orders");
            assertFalse(browser.text().contains("salaries"));

            browser.click("orders");
            browser.clickFirst(".row button.value");
            browser.clickFirst("[aria-label='Download the value']");
            var file = home.resolve("orders-0-0-value.bin");
            browser.await("The download must end", () -> file.toFile().length() > 0);
            assertEquals("of orders", Files.readString(file));
            browser.awaitTextIn(".action-bar", "admin.page.actions=local");
            assertFalse(browser.text().contains("Write a record"), "there are no buttons while actions are off");

            browser.click("Overview");
            browser.awaitText("Sizes need the permission to describe the cluster.");
            browser.awaitText("Not everything could be checked");
            assertEquals(List.of(), browser.texts(".notice.bad"));

            browser.click("Log out");
            browser.awaitText(PROMPT);
            Stream.of("topics", "cluster", "migration", "traffic", "groups", "login", "doctor", "pulse")
                    .forEach(path -> browser.allowFailure("/api/" + path, 401));
            assertEquals(List.of(), browser.complaints());
        }
    }

    @Test
    @Tag("long")
    @SuppressWarnings("try") // An interrupt while the cluster stops may end the test.
    void withoutALoginASentenceReplacesTheButtonsOfAdministration() throws Exception {
        try (var cluster = Cluster.start(home.resolve("cluster"), 1);
                var browser = Browser.start()) {
            cluster.restartWith(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:ANONYMOUS",
                    "admin.page.actions=local");
            browser.open(cluster.page(1) + "#/topics");
            browser.awaitTextIn(".action-bar", "Create a topic");

            browser.open(cluster.page(1) + "#/access");
            browser.awaitTextIn(".action-bar", "admin.page.allow.anonymous.administration=true");
            assertFalse(browser.text().contains("Add a user"));

            browser.open(cluster.page(1) + "#/brokers/1?defaults=yes");
            browser.awaitText("log.retention.ms");
            browser.awaitTextIn(".action-bar", "admin.page.allow.anonymous.administration=true");
            var buttons = browser.all(".row-action");
            assertFalse(buttons.isEmpty());
            buttons.forEach(button -> assertFalse(button.isDisplayed()));
            assertEquals(List.of(), browser.complaints());
        }
    }

    private void addUserAndTopics(Properties settings) throws Exception {
        try (var admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("shop", scram, "secret")))
                    .all()
                    .get();
            var read = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                    new AccessControlEntry("User:shop", "*", AclOperation.READ, AclPermissionType.ALLOW));
            admin.createAcls(List.of(read)).all().get();
            for (var topic : List.of("orders", "salaries")) {
                producer.send(new ProducerRecord<>(topic, "of " + topic)).get();
            }
        }
    }
}

package io.barnabas.broker.registry.rest;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class RegistryPermissionsTest {
    private final TestRegistry registry = new TestRegistry();

    @BeforeEach
    void fill() {
        registry.expect("""
                POST /subjects/:.hidden:secret/versions $INT
                POST /subjects/secret/versions $INT
                POST /subjects/t-value/versions $INT
                POST /subjects/part/versions $PART
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART}
                PUT /config/t-value {'normalize':false}
                PUT /mode/t-value {'mode':'READWRITE'}
                PUT /config/alias {'alias':'t-value'}
                PUT /mode/t {'mode':'IMPORT'}
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            DESCRIBE:t | GET /subjects/t-value/versions
            DESCRIBE:t | GET /subjects/t-value/versions/1
            DESCRIBE:t | GET /subjects/t-value/versions/1/schema
            DESCRIBE:t | GET /subjects/t-value/versions/1/referencedby
            DESCRIBE:t | GET /subjects/t-value/metadata
            DESCRIBE:t | POST /subjects/t-value $INT
            DESCRIBE:t | POST /compatibility/subjects/t-value/versions $INT
            DESCRIBE:t | POST /compatibility/subjects/t-value/versions/1 $INT
            DESCRIBE:t | GET /schemas/ids/1
            DESCRIBE:t | GET /schemas/ids/1/schema?subject=part
            DESCRIBE:t | GET /schemas/ids/1/subjects
            DESCRIBE:t | GET /schemas/ids/1/versions
            DESCRIBE:t | GET /schemas/guids/ef524ea1-b91e-7317-3d93-8ade36c1db32
            DESCRIBE:t | GET /schemas/guids/ef524ea1-b91e-7317-3d93-8ade36c1db32/ids
            DESCRIBE:t | GET /config/t-value
            DESCRIBE:t | GET /mode/t-value
            WRITE:t | POST /subjects/t-value/versions $INT
            WRITE:t | POST /subjects/:.c:t-key/versions $INT
            WRITE:t DESCRIBE:part | POST /subjects/t-key/versions {'schema':$WHOLE,'references':$TO_PART}
            DESCRIBE:t DESCRIBE:part | POST /compatibility/subjects/t/versions {'schema':$WHOLE,'references':$TO_PART}
            WRITE:t ALTER_CONFIGS | POST /subjects/t/versions {'schema':$LONG,'id':9}
            DELETE:t | DELETE /subjects/t-value
            DELETE:t | DELETE /subjects/t-value/versions/1
            ALTER_CONFIGS:t | PUT /config/t-value {'compatibility':'NONE'}
            ALTER_CONFIGS:t | PUT /config/t-value {'compatibility':'BACKWARD','normalize':true}
            ALTER_CONFIGS:t DESCRIBE:part | PUT /config/t-key {'alias':'part'}
            ALTER_CONFIGS:t | DELETE /config/t-value
            ALTER_CONFIGS:t | PUT /mode/t-value {'mode':'READONLY'}
            ALTER_CONFIGS:t | DELETE /mode/t-value
            ALTER_CONFIGS | PUT /mode/t-key {'mode':'IMPORT'}
            ALTER_CONFIGS | PUT /config {'compatibility':'BACKWARD'}
            ALTER_CONFIGS | PUT /config/:.t: {'compatibility':'NONE'}
            ALTER_CONFIGS | DELETE /config
            ALTER_CONFIGS | PUT /mode {'mode':'READONLY'}
            ALTER_CONFIGS | DELETE /mode
            ALTER_CONFIGS | DELETE /contexts/t
            DESCRIBE:t DESCRIBE:alias | GET /subjects/alias/versions/1
            WRITE:t WRITE:alias | POST /subjects/alias/versions $LONG
            DELETE:t DELETE:alias | DELETE /subjects/alias
            """)
    @Tag("slow")
    void aRequestNeedsExactlyItsPermissions(String needed, String request) {
        var all = new ArrayList<>(List.of("ALTER_CONFIGS"));
        for (var operation : List.of("DESCRIBE", "WRITE", "DELETE", "ALTER_CONFIGS")) {
            List.of("t", "t-value", "part", "alias").forEach(topic -> all.add(operation + ":" + topic));
        }
        int records = registry.store.log.size();
        for (var missing : needed.split(" ", -1)) {
            registry.as(
                    "ann", all.stream().filter(grant -> !grant.equals(missing)).toArray(String[]::new));
            registry.expect(request + " -> error 40301");
            assertFalse(registry.text(request).contains("secret"));
        }
        assertEquals(records, registry.store.log.size());
        var reply = registry.as("ann", needed.split(" ", -1)).send(request);
        assertEquals(2, reply.status() / 100);
        assertFalse(UTF_8.decode(reply.body()).toString().matches(".*(secret|hidden).*"));
    }

    @Test
    void listsAndMessagesHideOtherSubjects() {
        registry.as("ann", "DESCRIBE:part", "DELETE:part").expect("""
                GET /subjects -> ['part']
                GET /schemas -> [{'subject':'part'}]
                GET /contexts -> ['.']
                GET /subjects/part/versions/1/referencedby -> []
                DELETE /subjects/part -> error 42206 A version that you may not see refers
                GET /subjects/missing/versions/1 -> error 40301
                GET /associations/resources/-/secret -> []
                GET /schemas/ids/1?subject=secret -> error 40301
                """);
    }

    @Test
    void whoeverReadsASchemaReadsExactlyTheVersionsBelowIt() {
        registry.stored("part", 2, 8, "'schema':$LONG");
        registry.stored("top", 1, 9, "'schema':$INT,'references':[{'name':'Whole','subject':'whole','version':1}]");
        registry.as("ann", "DESCRIBE:top").expect("""
                GET /subjects/part/versions/1?deleted=true -> {'schema':$PART}
                GET /schemas/ids/2 -> {'schema':$PART}
                GET /subjects/part/versions/2 -> error 40301
                GET /subjects/part/versions/3 -> error 40301
                GET /subjects/part/versions -> error 40301
                """);
    }

    @Test
    void aProducerMayConfirmTheLevelWithoutFixingIt() {
        registry.as("ann", "DESCRIBE:t").expect("PUT /config/t-key {'compatibility':'BACKWARD'} -> error 40301");
        registry.as("ann", "DESCRIBE:t", "WRITE:t").expect("""
                PUT /config/t-key {'compatibility':'BACKWARD'} -> {'compatibility':'BACKWARD'}
                GET /config/t-key -> error 40408
                """);
    }
}

package io.barnabas.broker.registry.rest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrySettingsTest {
    private final TestRegistry registry = new TestRegistry();

    /** A double reads a long, and a long reads an int. */
    @ParameterizedTest
    @CsvSource({
        "NONE, INT, INT, STRING, true",
        "BACKWARD, STRING, INT, LONG, true",
        "BACKWARD, INT, DOUBLE, LONG, false",
        "BACKWARD_TRANSITIVE, STRING, INT, LONG, false",
        "BACKWARD_TRANSITIVE, INT, LONG, DOUBLE, true",
        "FORWARD, STRING, LONG, INT, true",
        "FORWARD, DOUBLE, INT, LONG, false",
        "FORWARD_TRANSITIVE, STRING, LONG, INT, false",
        "FORWARD_TRANSITIVE, DOUBLE, LONG, INT, true",
        "FULL, INT, INT, LONG, false",
        "FULL, LONG, LONG, INT, false",
        "FULL, INT, STRING, BYTES, true",
        "FULL_TRANSITIVE, INT, STRING, BYTES, false",
        "FULL_TRANSITIVE, STRING, STRING, BYTES, true"
    })
    void theLevelChoosesVersionsAndDirections(String level, String first, String second, String next, boolean fits) {
        registry.define("BYTES", "'bytes'").stored("a", 1, 1, "'schema':$" + first);
        registry.stored("a", 2, 2, "'schema':$" + second);
        registry.stored("a", 3, 3, "'schema':$PART,'deleted':true");
        registry.expect("PUT /config/a {'compatibility':'" + level + "'}");
        registry.expect("POST /compatibility/subjects/a/versions $" + next + " -> {'is_compatible':" + fits + "}");
        registry.expect("POST /subjects/a/versions $" + next + (fits ? " -> {'version':4}" : " -> error 40901"));
    }

    @Test
    void aRefusalNamesTheVersionAndTheField() {
        registry.define("CHANGED", "{'type':'record','name':'Part','fields':[{'name':'size','type':'string'}]}")
                .expect("""
                POST /subjects/a/versions $PART
                POST /subjects/a/versions $CHANGED -> error 40901 what version 1 writes: At Part.size
                POST /compatibility/subjects/a/versions/1 $CHANGED -> {'is_compatible':false}
                POST /compatibility/subjects/a/versions/2 $CHANGED -> error 40402
                """);
    }

    @Test
    void eachSettingComesFromTheNarrowestScope() {
        registry.expect("""
                PUT /config/:.__GLOBAL: {'compatibility':'full'} -> {'compatibility':'FULL','compatibilityLevel':'absent'}
                PUT /config {'compatibilityLevel':'FORWARD'}
                GET /config/a?defaultToGlobal=true -> {'compatibilityLevel':'FORWARD'}
                GET /config/:.c:a?defaultToGlobal=true -> {'compatibilityLevel':'FULL'}
                PUT /config/a {'normalize':true}
                GET /config/a -> {'compatibilityLevel':'FORWARD','normalize':true}
                PUT /config/a {'compatibility':'NONE'}
                DELETE /config/a -> {'compatibilityLevel':'NONE','normalize':true}
                DELETE /config -> {'compatibilityLevel':'FORWARD'}
                GET /config -> {'compatibilityLevel':'FULL'}
                """);
    }

    @Test
    void normalizeAndThePolicyApply() {
        registry.define("ONE", "{'type':'object','title':'t'}").define("SORTED", "{'title':'t','type':'object'}");
        registry.define("WIDER", "{'type':'object','properties':{'a':{'type':'string'}}}")
                .expect("""
                POST /subjects/a/versions {'schemaType':'JSON','schema':$ONE} -> {'id':1}
                POST /subjects/a {'schemaType':'JSON','schema':$SORTED} -> error 40403
                POST /subjects/a?normalize=true {'schemaType':'JSON','schema':$SORTED} -> {'id':1}
                PUT /config/b {'normalize':true}
                POST /subjects/b/versions {'schemaType':'JSON','schema':$ONE} -> {'id':2,'schema':$SORTED}
                POST /subjects/a/versions {'schemaType':'JSON','schema':$WIDER} -> error 40901
                PUT /config/a {'compatibilityPolicy':'LENIENT'}
                POST /subjects/a/versions {'schemaType':'JSON','schema':$WIDER} -> {'version':2}
                """);
    }

    @Test
    void metadataIsInheritedMergedAndGroupsVersions() {
        registry.expect("""
                PUT /config {'defaultMetadata':{'properties':{'v':'0','d':'d'}},'overrideMetadata':{'properties':{'o':'o'}}}
                POST /subjects/a/versions {'schema':$INT,'metadata':{'properties':{'v':1,'o':'mine'}}}
                POST /subjects/a/versions $LONG -> {'id':2,'metadata':{'properties':{'v':'1','d':'d','o':'o'}}}
                POST /subjects/a/versions $LONG -> {'version':2}
                POST /subjects/a/versions {'metadata':{'properties':{'v':'2'}}} -> {'id':3,'schema':$LONG}
                POST /subjects/a $INT -> {'version':1}
                GET /subjects/a/metadata?deleted=false&&key=v&value=1&key=d&value=d -> {'version':2}
                GET /subjects/a/metadata?key=v&value=9 -> error 40403
                PUT /config/a {'compatibilityGroup':'v'}
                POST /subjects/a/versions {'schema':$STRING,'metadata':{'properties':{'v':'3'}}} -> {'version':4}
                POST /subjects/a/versions {'schema':$STRING,'metadata':{'properties':{'v':'1'}}} -> error 40901 version 2
                """);
    }

    @Test
    void rulesAreInheritedAndMergedByName() {
        registry.expect("""
                POST /subjects/a/versions {'schema':$INT,'ruleSet':{'domainRules':[{'name':'r','type':'A'},{'name':'s','type':'B'}]}}
                PUT /config/a {'overrideRuleSet':{'domainRules':[{'name':'r','type':'C'}]}}
                POST /subjects/a/versions $LONG -> {'ruleSet':{'domainRules':[{'type':'B','kind':'TRANSFORM'},{'type':'C'}]}}
                POST /subjects/a/versions $LONG -> {'version':2}
                DELETE /config/a
                POST /subjects/a/versions {'schema':$LONG,'ruleSet':{}} -> {'id':3,'ruleSet':{}}
                """);
    }

    @Test
    void aGuidIsNotGivenToASecondSchema() {
        registry.expect("""
                POST /subjects/a/versions {'schema':$INT,'metadata':{'properties':{'ab':'c'}}}
                POST /subjects/b/versions {'schema':$INT,'metadata':{'properties':{'a':'bc'}}} -> error 42205 GUID
                """);
    }

    @Test
    void anAliasIsFollowedOnce() {
        registry.expect("""
                PUT /config/a {'alias':'part'}
                POST /subjects/a/versions $PART -> {'subject':'part'}
                PUT /config/part {'alias':'a'}
                GET /subjects/a/versions/1 -> {'subject':'part'}
                POST /subjects/x/versions {'schema':$WHOLE,'references':$TO_PART} -> error 42201 alias
                PUT /config/a {'alias':''}
                GET /subjects/a/versions -> error 40401
                PUT /config {'alias':'a'} -> error 42208
                """);
    }

    @Test
    void readOnlyRefusesOnlyChanges() {
        registry.expect("""
                POST /subjects/a/versions $INT
                PUT /mode {'mode':'readonly'} -> {'mode':'READONLY'}
                GET /mode/a?defaultToGlobal=true -> {'mode':'READONLY'}
                POST /subjects/a/versions $INT -> {'id':1}
                POST /subjects/a/versions $LONG -> error 42205
                DELETE /subjects/a -> error 42205
                DELETE /subjects/a/versions/1 -> error 42205
                PUT /config/a {'compatibility':'NONE'} -> error 42205
                PUT /config/a {'compatibility':'BACKWARD'}
                PUT /mode/a {'mode':'READWRITE'}
                POST /subjects/a/versions $LONG
                PUT /mode {'mode':'READONLY_OVERRIDE'}
                POST /subjects/a/versions $DOUBLE -> error 42205
                DELETE /mode/a -> {'mode':'READWRITE'}
                DELETE /mode -> {'mode':'READONLY_OVERRIDE'}
                """);
    }

    @Test
    void anImportChoosesIdsButNeverOnesWithAnotherMeaning() {
        registry.define("WORDY", "{ 'type': 'string' }").expect("""
                POST /subjects/a/versions $INT
                POST /subjects/a/versions {'schema':$INT,'id':5} -> error 42207
                POST /subjects/a/versions {'schema':$LONG,'id':5} -> error 42205
                PUT /mode {'mode':'IMPORT'} -> error 42205 force
                DELETE /subjects/a
                PUT /mode {'mode':'IMPORT'}
                GET /subjects?deleted=true -> []
                POST /subjects/a/versions $LONG -> error 42205 needs an id
                POST /subjects/a/versions {'schema':$LONG,'id':1} -> error 42205 belonged
                POST /subjects/a/versions {'schema':$INT,'id':1,'version':4} -> {'id':1,'version':4}
                POST /subjects/a/versions {'schema':$WORDY,'id':50} -> {'version':5,'schema':$WORDY}
                POST /subjects/b/versions {'schema':$STRING,'id':50} -> {'schema':$WORDY}
                POST /subjects/b/versions {'schema':$LONG,'id':50} -> error 42205 belongs
                POST /subjects/a/versions {'schema':$LONG,'id':9,'version':4} -> error 42205 another schema
                POST /subjects/a/versions {'schema':$INT,'id':9,'version':4} -> error 42207
                PUT /mode {'mode':'READWRITE'}
                POST /subjects/c/versions $LONG -> {'id':51}
                """);
    }

    @Test
    void anImportCannotChangeAnIdThroughItsReferences() {
        registry.define("OTHER", "{'type':'record','name':'Part','fields':[]}").expect("""
                POST /subjects/part/versions $PART
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART} -> {'id':2}
                DELETE /subjects/whole
                DELETE /subjects/part
                PUT /mode {'mode':'IMPORT'}
                POST /subjects/part/versions {'schema':$OTHER,'id':3} -> {'version':1}
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART,'id':2} -> error 42205
                DELETE /subjects/part
                DELETE /subjects/part?permanent=true
                POST /subjects/part/versions {'schema':$PART,'id':1}
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART,'id':2}
                """);
    }

    @Test
    void anImportCannotReferToAnAlias() {
        registry.expect("""
                POST /subjects/part/versions $PART
                PUT /config/part {'alias':'other'}
                PUT /mode?force=true {'mode':'IMPORT'}
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART,'id':2} -> error 42201 alias
                """);
    }
}

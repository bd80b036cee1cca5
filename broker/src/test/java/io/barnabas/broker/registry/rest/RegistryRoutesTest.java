package io.barnabas.broker.registry.rest;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RegistryRoutesTest {
    private final TestRegistry registry = new TestRegistry();

    @Test
    void anEmptyRegistryAnswersWithoutWriting() {
        registry.expect("""
                HEAD / -> {}
                GET /subjects -> []
                GET /schemas -> []
                GET /contexts -> ['.']
                GET /schemas/types -> ['AVRO','PROTOBUF','JSON']
                GET /config -> {'compatibilityLevel':'BACKWARD'}
                GET /mode -> {'mode':'READWRITE'}
                GET /v1/metadata/id -> {'scope':{'clusters':{'kafka-cluster':'c1'}}}
                GET /v1/metadata/version -> {'version':'1.2.3','commitId':'abc'}
                GET /associations/resources/-/orders?resourceType=topic -> []
                POST /compatibility/subjects/a/versions/latest?verbose=True $INT -> {'is_compatible':true,'messages':[]}
                POST /compatibility/subjects/a/versions $INT -> {'is_compatible':true,'messages':'absent'}
                POST /subjects/a $INT -> error 40401
                GET /subjects/a/versions -> error 40401
                GET /subjects/a/versions/latest -> error 40401
                DELETE /subjects/a -> error 40401
                GET /schemas/ids/1 -> error 40403
                GET /schemas/guids/00000000-0000-0000-0000-000000000000 -> error 40403
                GET /config/a -> error 40408
                GET /mode/a -> error 40409
                DELETE /config/a -> error 40401
                DELETE /mode/a -> error 40401
                """);
        assertEquals(List.of(), registry.store.log);
        assertEquals(
                "application/vnd.schemaregistry.v1+json",
                registry.send("GET /").headers().get("Content-Type"));
    }

    @Test
    void registeredSchemasAreFoundByEveryRoute() {
        registry.expect("""
                POST /subjects/a/versions $INT -> {'id':1,'version':1,'guid':'ef524ea1-b91e-7317-3d93-8ade36c1db32'}
                POST /subjects/a/versions {'schema':$LONG,'references':[],'id':null,'other':1} -> {'id':2,'version':2}
                POST /subjects/a/versions $INT -> {'id':1,'version':1}
                POST /subjects/b%2Fc/versions $INT -> {'id':1,'version':1}
                GET /subjects?offset=0&limit=-1 -> ['a','b/c']
                GET /subjects?offset=1 -> ['b/c']
                GET /subjects?limit=1 -> ['a']
                GET /subjects?subjectPrefix=b -> ['b/c']
                GET /subjects/a/versions -> [1,2]
                GET /subjects/a/versions/latest -> {'subject':'a','version':2,'id':2,'schema':$LONG}
                GET /subjects/a/versions/-1/schema -> 'long'
                GET /subjects/a/versions/3 -> error 40402
                POST /subjects/a $INT -> {'subject':'a','version':1,'id':1,'schema':$INT}
                POST /subjects/a $STRING -> error 40403
                GET /schemas -> [{'id':1},{'id':2},{'id':1}]
                GET /schemas?latestOnly=true&subjectPrefix=a -> [{'id':2}]
                GET /schemas/ids/1?subject=other&fetchMaxId=true -> {'schema':$INT,'maxId':2,'subject':'absent'}
                GET /schemas/ids/1/schema?subject= -> 'int'
                GET /schemas/ids/1/subjects -> ['a','b/c']
                GET /schemas/ids/2/versions -> [{'subject':'a','version':2}]
                GET /schemas/guids/ef524ea1-b91e-7317-3d93-8ade36c1db32 -> {'schema':$INT}
                GET /schemas/guids/ef524ea1-b91e-7317-3d93-8ade36c1db32/ids -> [{'context':'.','id':1}]
                """);
    }

    @Test
    void badInputGetsItsCode() {
        registry.expect("""
                POST /subjects/a/versions -> error 400
                POST /subjects/a/versions {'schema': -> error 400
                POST /subjects/a/versions {'schema':{'type':'int'}} -> error 400 'schema' needs a string
                POST /subjects/a/versions {'schema':$INT,'references':[null]} -> error 400
                POST /subjects/a/versions {'schema':$INT,'id':4000000000} -> error 400
                POST /subjects/a/versions {'schema':$INT,'metadata':{'tags':{'a':1}}} -> error 400
                POST /subjects/a/versions {} -> error 42201
                POST /subjects/a/versions {'schema':'{'} -> error 42201
                POST /subjects/a/versions {'schema':$INT,'schemaType':'XML'} -> error 42201
                POST /subjects/a/versions {'schema':$INT,'version':2} -> error 42201 is 1, not 2
                POST /compatibility/subjects/a/versions {'schema':'{'} -> error 42201
                GET /subjects/a/versions/0 -> error 42202
                DELETE /subjects/a/versions/x -> error 42202
                PUT /config {'compatibility':'SOME'} -> error 42203
                PUT /config {'compatability':'NONE'} -> error 42203
                PUT /mode {'mode':'FORWARD'} -> error 42204
                POST /subjects/a%0Ab/versions $INT -> error 42208
                POST /subjects/:.c:/versions $INT -> error 42208
                POST /subjects/:.__GLOBAL:a/versions $INT -> error 42208
                POST /subjects/:*:a/versions $INT -> error 42208
                POST /subjects/:.c%20d:a/versions $INT -> error 42208
                PUT /config {'defaultRuleSet':{'domainRules':[{'name':'r'}]}} -> error 42210
                PUT /config {'defaultRuleSet':{'domainRules':[{'name':'r','type':'T','mode':'UPGRADE'}]}} -> error 42210
                GET /subjects?limit=x -> error 400
                GET /subjects/a/metadata?key=a -> error 400
                GET /schemas/ids/x -> error 40403
                GET /schemas/guids/x -> error 40403
                """);
        assertEquals(List.of(), registry.store.log);
    }

    @Test
    void deletionIsSoftFirst() {
        registry.expect("""
                POST /subjects/a/versions $INT
                POST /subjects/a/versions $LONG
                PUT /config/a {'compatibility':'NONE'}
                PUT /mode/a {'mode':'READWRITE'}
                DELETE /subjects/a?permanent=true -> error 40405
                DELETE /subjects/a/versions/2?permanent=true -> error 40407
                DELETE /subjects/a/versions/latest -> 2
                DELETE /subjects/a/versions/2 -> error 40406
                GET /subjects/a/versions/2 -> error 40402
                GET /subjects/a/versions/2?deleted=true -> {'deleted':true}
                GET /subjects/a/versions?deletedOnly=true -> [2]
                POST /subjects/a $LONG -> error 40403
                POST /subjects/a?deleted=true $LONG -> {'version':2}
                GET /schemas/ids/2/schema -> 'long'
                GET /schemas/ids/2/subjects -> []
                POST /subjects/a/versions $LONG -> {'id':2,'version':3}
                GET /subjects/a/versions?deleted=true -> [1,3]
                DELETE /subjects/a -> [1,3]
                DELETE /subjects/a -> error 40404
                GET /subjects -> []
                GET /subjects?deletedOnly=true -> ['a']
                DELETE /subjects/a/versions/latest?permanent=true -> 3
                GET /config/a -> {'compatibilityLevel':'NONE'}
                DELETE /subjects/a?permanent=true -> [1]
                GET /subjects?deleted=true -> []
                GET /config/a -> error 40408
                GET /mode/a -> error 40409
                GET /schemas/ids/1 -> error 40403
                """);
        registry.store.compact();
        registry.expect("POST /subjects/a/versions $STRING -> {'id':3,'version':1}");
    }

    @Test
    void referencesAreResolvedAndProtected() {
        registry.define(
                "INLINED",
                "{'type':'record','name':'Whole','fields':[{'name':'part','type':"
                        + "{'type':'record','name':'Part','fields':[{'name':'size','type':'int'}]}}]}");
        registry.define("LIST", "{'type':'array','items':'Whole'}").expect("""
                POST /subjects/whole/versions {'schema':$WHOLE,'references':$TO_PART} -> error 42201 does not exist
                POST /subjects/part/versions $PART
                POST /subjects/whole/versions {'schema':$WHOLE,'references':[{'name':'Part','subject':'part','version':-1}]}
                GET /schemas/ids/2 -> {'schema':$WHOLE,'references':$TO_PART}
                GET /schemas/ids/2?format=resolved -> {'schema':$INLINED,'references':'absent'}
                POST /subjects/whole $INLINED -> {'id':2}
                POST /compatibility/subjects/x/versions {'schema':$LIST,'references':[{'name':'Whole','subject':'whole'}]}
                GET /subjects/part/versions/1/referencedby -> [2]
                PUT /config/part {'alias':'other'} -> error 42206
                DELETE /subjects/part -> error 42206 'whole'
                DELETE /subjects/part/versions/1 -> error 42206
                DELETE /subjects/whole
                DELETE /subjects/part
                POST /subjects/x/versions {'schema':$WHOLE,'references':$TO_PART} -> error 42201 deleted
                DELETE /subjects/part?permanent=true -> error 42206 only soft-deleted
                PUT /mode/part {'mode':'IMPORT'} -> error 42206
                POST /subjects/part/versions $PART -> {'id':1,'version':2}
                GET /subjects/part/versions?deleted=true -> [1,2]
                """);
    }

    @Test
    void contextsHaveTheirOwnIds() {
        registry.expect("""
                POST /subjects/a/versions $INT -> {'id':1}
                POST /contexts/.c/subjects/b/versions $STRING -> {'id':1,'subject':':.c:b'}
                POST /subjects/:.c:a/versions $INT -> {'id':2}
                GET /contexts -> ['.','.c']
                GET /subjects -> ['a',':.c:a',':.c:b']
                GET /subjects?subjectPrefix=:*:a -> ['a',':.c:a']
                GET /subjects?subjectPrefix=:.: -> ['a']
                GET /contexts/c/subjects -> [':.c:a',':.c:b']
                GET /contexts/c/config -> {'compatibilityLevel':'BACKWARD'}
                GET /contexts/:.c:/schemas/ids/1/schema -> 'string'
                GET /schemas/ids/1/schema?subject=:.c: -> 'string'
                GET /schemas/ids/1/schema?subject=b -> 'string'
                GET /schemas/ids/1/schema?subject=a -> 'int'
                GET /schemas/ids/2 -> error 40403
                POST /subjects/b $STRING -> {'subject':':.c:b'}
                GET /subjects/b/versions/1 -> {'subject':':.c:b'}
                DELETE /subjects/b -> error 40401
                DELETE /subjects/:.c:a
                DELETE /subjects/:.c:b
                DELETE /contexts/.c -> error 42211
                DELETE /subjects/:.c:a?permanent=true
                DELETE /subjects/:.c:b?permanent=true
                DELETE /contexts/.c
                DELETE /contexts/:.: -> error 42205
                GET /contexts -> ['.']
                """);
        registry.store.compact();
        registry.expect("POST /subjects/:.c:a/versions $LONG -> {'id':3}");
    }

    @Test
    void protobufIsAlsoTakenAndServedAsADescriptor() {
        registry.define("PROTO", "syntax = 'proto3'; message M { int32 a = 1; }");
        registry.expect("POST /subjects/p/versions {'schemaType':'PROTOBUF','schema':$PROTO} -> {'id':1}");
        registry.define("BASE64", registry.text("GET /schemas/ids/1/schema?format=serialized"));
        registry.define("TEXT", registry.text("GET /schemas/ids/1/schema")).expect("""
                POST /subjects/p?format=serialized {'schemaType':'PROTOBUF','schema':$BASE64} -> {'schema':$BASE64}
                POST /subjects/q/versions {'schemaType':'PROTOBUF','schema':$BASE64} -> {'id':1,'schema':'absent'}
                POST /subjects/q/versions {'schemaType':'PROTOBUF','schema':$PROTO} -> {'id':1,'schema':$TEXT}
                POST /subjects/p/versions $INT -> error 40901 SCHEMA_TYPE_CHANGED
                PUT /mode/r {'mode':'IMPORT'}
                POST /subjects/r/versions {'schemaType':'PROTOBUF','schema':$BASE64,'id':7}
                GET /schemas/ids/7 -> {'schema':$TEXT}
                """);
    }
}

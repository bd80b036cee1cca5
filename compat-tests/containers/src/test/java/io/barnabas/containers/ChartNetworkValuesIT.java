package io.barnabas.containers;

import java.io.IOException;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What Helm makes of the values for the external listener, racks and the NetworkPolicy. No container runs here. */
class ChartNetworkValuesIT {
    private static final String ALL = "--set=tls.secretName=tls,users.secretName=users,"
            + "external.type=NodePort,racks.enabled=true,networkPolicy.enabled=true";
    private static final String OWN_PODS = """
            - from: [podSelector: {matchLabels: {app.kubernetes.io/name: barnabas, app.kubernetes.io/instance: barnabas}}]
            """;

    @Test
    void nothingIsOpenToTheOutsideByDefault() throws Exception {
        var chart = Chart.render();
        assertEquals(List.of(), chart.externalServices());
        assertFalse(chart.serverProperties().toString().contains("EXTERNAL"));
        assertEquals(chart, Chart.render("--set=external=null,racks=null,networkPolicy=null,schemaRegistry=null"));
    }

    @Test
    void theValuesOfAnOlderChartGetTheSameDefaults() throws Exception {
        var missing = "--set=external.host=null,external.hosts=null,external.firstNodePort=null,external.port=null,"
                + "external.trafficPolicy=null,racks.nodes=null,networkPolicy.clients=null,networkPolicy.monitors=null";
        assertEquals(Chart.render(ALL), Chart.render(ALL, missing));
    }

    @Test
    void moreBrokersAndMachinesRestartNoPod() throws Exception {
        var grown = Chart.render(ALL, "--set=replicas=4,racks.nodes.new=b");
        assertEquals(Chart.render(ALL).podTemplate(), grown.podTemplate());
        assertEquals(
                List.of(30092, 30093, 30094, 30095),
                grown.externalServices().stream()
                        .map(service -> service.at("/spec/ports/0/nodePort").asInt())
                        .toList());
    }

    @Test
    void eachLoadBalancerGetsItsOwnAnnotations() throws Exception {
        var service = Chart.render(ALL, """
                --set-json=external={"host": "k{id}.test", "sourceRanges": ["192.0.2.0/24"],
                "annotations": {"dns": "{host}", "name": "lb-{id}", "internal": true}}""", "--set=external.type=LoadBalancer").find("Service", "barnabas-1-ext");
        assertEquals(yaml("{dns: k1.test, name: lb-1, internal: 'true'}"), service.at("/metadata/annotations"));
        assertEquals(yaml("[192.0.2.0/24]"), service.at("/spec/loadBalancerSourceRanges"));
    }

    @Test
    void clientCertificatesCountAsAuthenticationOnlyIfTheyAreRequired() throws Exception {
        var mutual = "--set=users.secretName=,config.listener\\.name\\.external\\.ssl\\.client\\.auth=required";
        assertEquals(3, Chart.render(ALL, mutual).externalServices().size());
        for (var undone : List.of(
                "tls.secretName=", "env[0].name=KAFKA_LISTENER_NAME_EXTERNAL_SSL_CLIENT_AUTH,env[0].value=requested")) {
            var refusal = Chart.template(ALL, mutual, "--set=" + undone);
            assertTrue(refusal.text().contains("would let anybody"), refusal::text);
        }
    }

    @Test
    void thePolicyKeepsThePortsOfTheNodesToTheCluster() throws Exception {
        assertEquals(yaml(OWN_PODS + """
                - {from: [podSelector: {}], ports: [port: 9092]}
                - {ports: [port: 9095]}
                """), ingress("networkPolicy.monitors=[]"));
        assertEquals(yaml(OWN_PODS + """
                - {from: [namespaceSelector: {}], ports: [port: 9645, {port: 9404, protocol: TCP}]}
                - {from: [ipBlock: {cidr: 192.0.2.0/24}], ports: [port: 9095]}
                """), ingress("""
                extraPorts=[{"containerPort": 9404}],networkPolicy={"clients": [],
                "monitors": [{"namespaceSelector": {}}], "external": [{"ipBlock": {"cidr": "192.0.2.0/24"}}]}"""));
    }

    @Test
    void theSchemaRegistryHasTheServiceTheTlsAndThePolicyOfTheClients() throws Exception {
        var on = "--set=schemaRegistry.enabled=true";
        assertFalse(Chart.render(ALL).toString().contains("registry"));
        assertTrue(Chart.render(on).serverProperties().contains("schema.registry.listeners=http://0.0.0.0:8081"));
        var chart = Chart.render(ALL, on);
        assertTrue(chart.serverProperties().contains("schema.registry.listeners=https://0.0.0.0:8081"));
        assertEquals(
                yaml("{name: schema-registry, containerPort: 8081}"),
                chart.podTemplate().at("/spec/containers/0/ports/5"));
        assertEquals(
                yaml("{name: schema-registry, port: 8081, targetPort: schema-registry}"),
                chart.find("Service", "barnabas").at("/spec/ports/1"));
        assertEquals(
                yaml("[port: 9092, port: 8081]"),
                chart.find("NetworkPolicy", "barnabas").at("/spec/ingress/1/ports"));
        assertFalse(chart.externalServices().toString().contains("registry"));
    }

    @Test
    void aSchemaRegistryWithTlsNeedsAWayToLogIn() throws Exception {
        var withoutUsers = "--set=schemaRegistry.enabled=true,tls.secretName=tls";
        var refusal = Chart.template(withoutUsers);
        assertTrue(refusal.code() == 1 && refusal.text().contains("nobody could log in"), refusal::text);
        var open = Chart.render(withoutUsers, "--set=config.schema\\.registry\\.allow\\.anonymous=true");
        assertTrue(open.serverProperties().contains("schema.registry.allow.anonymous=true"));
    }

    @Test
    void anEmptyListAdmitsNobody() throws Exception {
        assertEquals(yaml(OWN_PODS), ingress("networkPolicy.clients=[],networkPolicy.external=[]"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            users.secretName=                                 | external.allowUnauthenticated=true
            users.secretName=,tls.secretName=                 | external.allowUnauthenticated=true
            external.allowUnauthenticated=no                  | allowUnauthenticated
            external.type=Ingress                             | LoadBalancer
            external.type=LoadBalancer                        | needs its own host
            external.type=LoadBalancer,external.host=k.test   | needs its own host
            external.host=k.test:9092                         | without a scheme, a port
            external.host=0.0.0.0                             | that clients can connect to
            external.hosts={a,b}                              | each of the 3 pods, but has 2
            external.host=a,external.hosts={a,b,c}            | not both
            external.sourceRanges={192.0.2.0/24}              | no effect on node ports
            external.firstNodePort=65534                      | 65536, which is no port
            extraPorts[0].containerPort=9095                  | the external listener uses them
            schemaRegistry.enabled=true,extraPorts[0].containerPort=8081 | the schema registry uses them
            env[0].name=CHART_EXTERNAL_TYPE                   | must not have CHART_EXTERNAL_TYPE
            env[0].name=KAFKA_CFG_SUPER_USERS                 | must not have KAFKA_CFG_SUPER_USERS
            env[0].name=KAFKA_LISTENER_NAME_CLIENT_SSL_CLIENT_AUTH | Also set listener.name.external.ssl.client.auth
            config.broker\\.rack=a                            | must not have broker.rack
            networkPolicy.clients[0].podSelector.team=shop    | team
            """)
    void mistakesAreRefused(String values, String reason) throws Exception {
        var refusal = Chart.template(ALL, "--set=" + values);
        assertTrue(refusal.code() == 1 && refusal.text().contains(reason), refusal::text);
    }

    private static JsonNode ingress(String json) throws IOException {
        return Chart.render(ALL, "--set-json=" + json)
                .find("NetworkPolicy", "barnabas")
                .at("/spec/ingress");
    }

    private static JsonNode yaml(String text) throws IOException {
        return new YAMLMapper().readTree(text);
    }
}

package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.AddressRange;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.wire.settings.ListenerSettings;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ListenerReaderTest {
    private static ServerSettings settings(List<String> assignments) {
        return ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments));
    }

    private static ListenerSettings tcp(List<String> assignments) {
        return settings(assignments).listeners().get(0);
    }

    @Test
    void proxiesAreNamedWhereTheirHeaderIsTrusted() {
        String on = "listeners.tcp.proxy-protocol=true";
        String named = "listeners.tcp.proxy-addresses=10.0.0.7, fd00::/8";

        assertThat(tcp(List.of(on, named)).proxies().ranges())
                .extracting(AddressRange::text)
                .containsExactly("10.0.0.7", "fd00::/8");
        assertThat(tcp(List.of(named)).proxies().ranges()).isEmpty();
        assertThatThrownBy(() -> settings(List.of(on)))
                .hasMessageStartingWith(
                        "listeners.tcp.proxy-addresses: missing while listeners.tcp.proxy-protocol is true (from --set)");
        assertThatThrownBy(() -> settings(List.of(on, "listeners.tcp.proxy-addresses=balancer")))
                .hasMessageStartingWith(
                        "listeners.tcp.proxy-addresses: 'balancer' (from --set) is not allowed; expected addresses");
    }

    @Test
    void aForwardedHeaderNeedsWebSocketAndTrustedProxies() {
        String header = "listeners.tcp.forwarded-header=forwarded";
        String web = "listeners.tcp.type=websocket";
        String proxies = "listeners.tcp.proxy-addresses=10.0.0.7";

        assertThat(tcp(List.of(header, web, proxies)).forwarded()).isNotNull();
        assertThat(tcp(List.of(web, proxies)).forwarded()).isNull();
        assertThatThrownBy(() -> settings(List.of(header, web)))
                .hasMessageStartingWith("listeners.tcp.proxy-addresses: missing while listeners.tcp.forwarded-header");
        assertThatThrownBy(() -> settings(List.of(header, proxies))).hasMessageContaining("type is tcp");
        assertThatThrownBy(() -> settings(List.of(header, web, proxies, "listeners.tcp.proxy-protocol=true")))
                .hasMessageContaining("uses the PROXY protocol");
    }

    @Test
    void withoutTlsOnlyAProxyTellsNamesOfCertificates() {
        List<String> proxied = List.of("listeners.tcp.proxy-protocol=true", "listeners.tcp.proxy-addresses=10.0.0.7");
        String named = "listeners.tcp.certificate-identity=user-name";

        assertThat(tcp(proxied).proxiedIdentity()).isNull();
        assertThat(tcp(List.of(proxied.get(0), proxied.get(1), named)).proxiedIdentity())
                .isNotNull();
        assertThat(tcp(List.of(named)).proxiedIdentity())
                .as("not a mistake, since it never was")
                .isNull();
        assertThatThrownBy(() -> settings(List.of(
                        proxied.get(0), proxied.get(1), named, "listeners.tcp.certificate-identity-field=subject")))
                .hasMessageStartingWith("listeners.tcp.certificate-identity-field: 'subject' (from --set)");
    }

    @Test
    void localhostIsBothLoopbackAddressesWhereTheMachineHasBoth() throws Exception {
        boolean hasIpv6 = NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null;

        assertThat(tcp(List.of()).hosts()).isEqualTo(hasIpv6 ? List.of("127.0.0.1", "[::1]") : List.of("127.0.0.1"));
        assertThat(tcp(List.of("listeners.tcp.host=127.0.0.1")).hosts()).containsExactly("127.0.0.1");
        assertThatThrownBy(() -> settings(List.of("listeners.a.port=1883", "listeners.a.host=127.0.0.1")))
                .hasMessageContaining("listeners.tcp.port: '1883'");
    }

    @Test
    void withoutIpv6AllAddressesAreThoseOfIpv4() {
        assertThat(ListenAddresses.of("localhost", false)).containsExactly("127.0.0.1");
        assertThat(ListenAddresses.of("[::]", false)).containsExactly("0.0.0.0");
        assertThat(ListenAddresses.of("[::]", true)).containsExactly("[::]");
        assertThat(ListenAddresses.of("[::1]", false)).containsExactly("[::1]");
    }

    @Test
    void aPathThatNobodyCanAskForIsNamed() {
        for (String path : List.of("mqtt", "/a b", "/a?b", "")) {
            assertThatThrownBy(() -> settings(List.of("listeners.tcp.paths=" + path)))
                    .hasMessage("listeners.tcp.paths: '" + path + "' (from --set) is not allowed; expected paths that"
                            + " begin with a slash, separated by commas, such as /mqtt");
        }
    }

    @Test
    void anOriginHasNoPath() {
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.allowed-origins=https://a.example/")))
                .hasMessageStartingWith("listeners.tcp.allowed-origins: 'https://a.example/' (from --set)");
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.allowed-origins=a.example")))
                .hasMessageContaining("https://app.example");
    }

    @Test
    void aListenerBeyondLoopbackNeedsAWordAboutWhoMayConnect() {
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.host=0.0.0.0")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("listeners.tcp.host: '0.0.0.0'")
                .hasMessageContaining("auth.password-file")
                .hasMessageContaining("auth.allow-anonymous=true");
        assertThat(settings(List.of("listeners.tcp.host=0.0.0.0", "auth.password-file=passwords"))
                        .listeners())
                .hasSize(1);
        assertThat(settings(List.of("listeners.tcp.host=0.0.0.0", "auth.allow-anonymous=true"))
                        .listeners())
                .hasSize(1);
    }

    @Test
    void aNodeThatListensToNobodyIsAMistake() {
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.enabled=no")))
                .hasMessageStartingWith("listeners: all are disabled (listeners.tcp.enabled is false, from --set)");
    }

    @Test
    void aHostThatHasNoAddressIsNamedWithItsKey() {
        assertThatThrownBy(() -> settings(List.of("listeners.tcp.host=no-such-host.invalid")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(
                        "listeners.tcp.host: 'no-such-host.invalid' (from --set) cannot be resolved; expected");
    }
}

package io.covey.wire.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.AddressRange;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardedHeaderTest {
    private static String client(String header, String... values) {
        InetSocketAddress client =
                new ForwardedHeader(header, List.of(AddressRange.of("10.0.0.0/8"))).client(List.of(values));
        return client == null ? "invalid" : NetUtil.toAddressString(client.getAddress());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x-forwarded-for|203.0.113.7|203.0.113.7",
                "x-forwarded-for|127.0.0.1, 203.0.113.7, 10.0.0.2|203.0.113.7",
                "x-forwarded-for|nonsense, 203.0.113.7:4711|203.0.113.7",
                "x-forwarded-for|10.0.0.3, 10.0.0.2|10.0.0.3",
                "x-forwarded-for|2001:db8::1|2001:db8::1",
                "x-forwarded-for|127.0.0.1, unknown|invalid",
                "x-forwarded-for|127.0.0.1,|invalid",
                "x-forwarded-for|localhost|invalid",
                "forwarded|for=127.0.0.1, proto=https;For=203.0.113.7;by=10.0.0.2|203.0.113.7",
                "forwarded|for=\"[2001:db8::1]:4711\"|2001:db8::1",
                "forwarded|for=\"[2001:db8::1]\", for=10.0.0.2|2001:db8::1",
                "forwarded|for=_hidden|invalid",
                "forwarded|for=127.0.0.1, proto=https|invalid",
                "forwarded|for=203.0.113.7;host=\"a,for=127.0.0.1;b=\"|203.0.113.7",
                "forwarded|host=\"a;for=127.0.0.1;b\";for=203.0.113.7|203.0.113.7",
                "forwarded|for=203.0.113.7, ,|203.0.113.7",
                "forwarded|for=127.0.0.1;a=\", for=203.0.113.7;host=\"h\"|203.0.113.7",
                "forwarded|for=203.0.113.7;host=\"\\\",for=127.0.0.1;b=\\\"\"|203.0.113.7",
                "forwarded|,|invalid"
            })
    void theClientIsTheLastEntryThatIsNoTrustedProxy(String header, String value, String expected) {
        assertThat(client(header, value)).isEqualTo(expected);
    }

    @Test
    void repeatedHeadersFormOneListAndAMissingOneIsInvalid() {
        assertThat(client("x-forwarded-for", "127.0.0.1", "203.0.113.7")).isEqualTo("203.0.113.7");
        assertThat(client("x-forwarded-for")).isEqualTo("invalid");
    }
}

package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.wire.channel.ConnectionGate.Refusal;
import io.covey.wire.settings.ClientLimits;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientAddressesTest {
    private static final int NO = ClientLimits.NO_LIMIT;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HERE = 1;
    private static final long ELSEWHERE = 2;

    private long now = Long.MAX_VALUE - 5 * SECOND; // the machine's clock may begin anywhere

    private static AddressLimiter addresses(int connections, int perSecond, int failures) {
        return new AddressLimiter(
                new ClientLimits(connections, perSecond, failures, 10, NO, NO, ClientLimits.RateLimitAction.PAUSE));
    }

    @Test
    void anAddressHasItsOwnConnections() {
        AddressLimiter addresses = addresses(2, NO, NO);

        assertThat(addresses.enter(HERE, now)).isNull();
        assertThat(addresses.enter(HERE, now)).isNull();
        assertThat(addresses.enter(HERE, now)).isEqualTo(Refusal.ADDRESS_CONNECTIONS);
        assertThat(addresses.enter(ELSEWHERE, now)).isNull();
        addresses.left(HERE);
        assertThat(addresses.enter(HERE, now)).isNull();
    }

    @Test
    void connectionsOfASecondMayComeAtOnce() {
        AddressLimiter addresses = addresses(NO, 3, NO);
        for (int second = 0; second < 3; second++) {
            for (int i = 0; i < 3; i++) {
                assertThat(addresses.enter(HERE, now)).isNull();
            }
            assertThat(addresses.enter(HERE, now)).isEqualTo(Refusal.ADDRESS_RATE);
            assertThat(addresses.enter(ELSEWHERE + second, now)).isNull();
            now += SECOND;
        }
    }

    @Test
    void eachFurtherFailureDoublesTheWaitUntilThatEnds() {
        AddressLimiter addresses = addresses(NO, NO, 3);
        assertThat(addresses.enter(HERE, now)).isNull();
        for (int i = 0; i < 3; i++) {
            addresses.failed(HERE, now);
            assertThat(addresses.enter(HERE, now)).isNull();
        }
        for (int wait : new int[] {1, 2, 4, 8, 10, 10}) {
            addresses.failed(HERE, now);
            now += wait * SECOND - 1;
            assertThat(addresses.enter(HERE, now)).isEqualTo(Refusal.ADDRESS_WAITS);
            assertThat(addresses.enter(ELSEWHERE, now)).isNull();
            now += 1;
            assertThat(addresses.enter(HERE, now)).isNull();
        }
        now += 10 * SECOND + 1;
        addresses.failed(HERE, now);
        assertThat(addresses.enter(HERE, now))
                .as("earlier failures are forgotten")
                .isNull();
    }

    @Test
    void aMachineCannotUseAnotherIpv6AddressEachTime() throws Exception {
        assertThat(key("2001:db8:1:2::7"))
                .isEqualTo(key("2001:db8:1:2:ffff::1"))
                .isNotEqualTo(key("2001:db8:1:3::7"));
        assertThat(key("10.0.0.1")).isNotEqualTo(key("10.0.0.2")).isNotEqualTo(key("::1"));
    }

    private static long key(String address) throws Exception {
        return AddressLimiter.key(InetAddress.getByName(address));
    }

    @Test
    void addressesOfWhichNothingCountsAreForgotten() {
        AddressLimiter addresses = addresses(1, NO, NO);
        assertThat(addresses.enter(-1, now)).isNull();
        for (int i = 0; i < 10_000; i++) {
            assertThat(addresses.enter(i, now)).isNull();
            addresses.left(i);
        }

        assertThat(addresses.size()).isLessThanOrEqualTo(2_000);
        assertThat(addresses.enter(-1, now)).isEqualTo(Refusal.ADDRESS_CONNECTIONS);
    }
}

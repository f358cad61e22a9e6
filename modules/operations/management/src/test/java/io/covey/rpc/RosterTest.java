package io.covey.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RosterTest {
    private static final List<String> ADDRESSES = List.of("a:1", "b:1", "c:1");

    private int expected = 3;
    private final ExpectedNodes a = new ExpectedNodes("a:1", ADDRESSES, () -> expected);
    private final ExpectedNodes b = new ExpectedNodes("b:1", ADDRESSES, () -> expected);

    private RpcResult<String> ofAAndB(String... silent) {
        return new RpcResult<>(
                List.of(new RpcResult.Response<>(a.describe("a"), ""), new RpcResult.Response<>(b.describe("b"), "")),
                List.of(silent));
    }

    @Test
    void aNodeThatLeftIsNamedAndASilentOneIsNotNamedTwice() {
        a.update(List.of("a", "b", "c"));
        assertThat(a.down(ofAAndB("c"))).isEmpty();

        a.update(List.of("a", "b"));
        assertThat(a.down(ofAAndB())).containsExactly("c");
    }

    @Test
    void aRestartedNodeLearnsTheNameFromItsPeers() {
        b.update(List.of("a", "b", "c"));
        a.update(List.of("a", "b"));

        assertThat(a.down(ofAAndB())).containsExactly("c");
    }

    @Test
    void aNodeThatNoPeerHasSeenIsNamedByItsAddressOrCounted() {
        assertThat(a.down(ofAAndB())).containsExactly("c:1");
        assertThat(new ExpectedNodes("a:1", List.of(), () -> 4).down(ofAAndB()))
                .containsExactly(ExpectedNodes.UNKNOWN, ExpectedNodes.UNKNOWN);
    }

    @Test
    void aDrainedNodeIsForgottenIfTheClusterSizeShrinksAfterItHasLeft() {
        expected = 4;
        a.update(List.of("a", "b", "c", "drained"));
        a.update(List.of("a", "b", "c"));
        expected = 3;
        a.update(List.of("a", "b"));

        assertThat(a.down(ofAAndB())).containsExactly("c");
    }

    @Test
    void aDrainedNodeIsForgotten() {
        a.update(List.of("a", "b", "c", "drained"));
        a.update(List.of("a", "b", "c"));
        a.update(List.of("a", "b"));

        assertThat(a.down(ofAAndB())).containsExactly("c");
    }
}

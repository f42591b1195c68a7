// Whether a transaction changes a key twice where it must not.
#pragma once

namespace etcdserverpb {
class TxnRequest;
}

namespace quorate::v3 {

// Within one list of operations, nested transactions included, no key may be put twice, or both put
// and deleted in either order. The two branches of a transaction may put the same key. Deletes may
// overlap. As in etcd, an open-ended delete (range_end "\0") overlaps nothing.
[[nodiscard]] bool has_overlap(const etcdserverpb::TxnRequest& request);

}  // namespace quorate::v3

// The language of transactions: one comparison or operation a line.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

#include "ctl/shell/failure.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::v3 {

namespace pb = etcdserverpb;

// target("key") op "value", where target is one of ver version c create m mod val value lease, op
// one of = != < >. Keys and values are Go string literals, blanks around op are needed.
// Only a comment may follow the value.
//   mod("key1") > "0"
// Failures have status 3 and etcdctl's words: "malformed comparison: LINE", ... For a
// syntax error here and in parse_operation(), `after` names the cause.
Outcome<pb::Compare> parse_compare(const std::string& line);

// put, get or del, or the beginning of one of these words, with the command's own flags.
//   put key1 "some value" --prev-kv
// Flags of other commands, the global ones included, are failures here. So are surplus words,
// and quotes that a shell would read differently.
Outcome<pb::RequestOp> parse_operation(const std::string& line, std::ostream& err);

// The error for a request in the third part of a transaction without comparisons.
[[nodiscard]] Failure unreachable_request();

// A whole transaction as an editor saves it. The end of the text ends any part, and a line that
// begins with # is a comment. Refuses a comment at the end of a line, and a del of a
// range without --range. A failure begins with "line N: ".
Outcome<pb::TxnRequest> parse_txn_file(std::string_view bytes, std::ostream& err);

}  // namespace quorate::ctl::v3

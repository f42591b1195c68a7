// Writes responses straight into their wire form, so that frequent ones need no protobuf objects.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/id.h"
#include "proto/rpc.pb.h"
#include "server/mvcc/key_value.h"
#include "server/mvcc/outcome.h"
#include "server/mvcc/row.h"

namespace quorate::v3 {

// The header that begins every response. Zero fields are left out.
struct Header {
  ClusterId cluster;
  MemberId member;
  Revision revision;
  Term term;
};
void append_header(const Header& header, std::string& out);  // as field 1
void fill_header(const Header& header, etcdserverpb::ResponseHeader& out);

using mvcc::append_key_value;
using mvcc::Values;

// `more` and `count` of a RangeResponse.
void append_range_end(bool has_more, std::int64_t count, std::string& out);

// The rows that the response to this outcome contains, in the order of the response.
[[nodiscard]] std::vector<RowNumber> rows_of(const mvcc::TxnOutcome& outcome);

// Appends the fields of a TxnResponse that follow its header. `rows` are the rows that rows_of()
// named, in that order. Returns false if they exceed `bytes_max`: a transaction may ask for the
// same rows many times.
[[nodiscard]] bool append_txn(const etcdserverpb::TxnRequest& request,
                              const mvcc::TxnOutcome& outcome, std::span<const mvcc::RowPtr> rows,
                              std::size_t bytes_max, std::string& out);

}  // namespace quorate::v3

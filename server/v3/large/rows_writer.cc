#include "server/v3/large/rows_writer.h"

#include <iterator>
#include <utility>

#include "common/ensure.h"
#include "common/wire.h"
#include "server/mvcc/range_scan.h"
#include "server/replica/apply/translate.h"
#include "server/v3/rpc/respond.h"

namespace quorate::v3 {
namespace {

constexpr std::size_t kEncodedChunkBytes = 64 << 10;

}  // namespace

// ---- Finding the rows

RowsWriter::RowsWriter(const etcdserverpb::TxnRequest& request, const mvcc::TxnOutcome& outcome)
    : request_{&request}, txn_{&outcome} {
  add_lists(request, outcome);
}

RowsWriter::RowsWriter(const mvcc::DeleteOutcome& outcome) : removal_{&outcome} {
  add_list(outcome);
}

void RowsWriter::add_lists(const etcdserverpb::TxnRequest& request,
                           const mvcc::TxnOutcome& outcome) {
  const auto& ops = outcome.succeeded ? request.success() : request.failure();
  ENSURE(static_cast<std::size_t>(ops.size()) == outcome.responses.size());
  for (int i = 0; i < ops.size(); ++i) {
    const mvcc::OpOutcome& each = outcome.responses[static_cast<std::size_t>(i)];
    if (const auto* range = std::get_if<mvcc::RangeOutcome>(&each)) {
      add_list(ops[i].request_range(), *range);
    } else if (const auto* put = std::get_if<mvcc::PutOutcome>(&each)) {
      constexpr auto kField = etcdserverpb::PutResponse::kPrevKvFieldNumber;
      if (put->previous) lists_.push_back({{&*put->previous, 1}, kField});
    } else if (const auto* removal = std::get_if<mvcc::DeleteOutcome>(&each)) {
      add_list(*removal);
    } else {
      add_lists(ops[i].request_txn(), *std::get<std::unique_ptr<mvcc::TxnOutcome>>(each));
    }
  }
}

void RowsWriter::add_list(const etcdserverpb::RangeRequest& request,
                          const mvcc::RangeOutcome& outcome) {
  if (outcome.rows.empty()) return;
  List list{outcome.rows, etcdserverpb::RangeResponse::kKvsFieldNumber,
            request.keys_only() ? Values::without : Values::with};
  if (mvcc::needs_all_rows(replica::to_op(request))) {
    list.arranged = &request;
  } else if (request.limit() > 0 && std::ssize(outcome.rows) > request.limit()) {
    list.numbers = list.numbers.first(static_cast<std::size_t>(request.limit()));
    list.has_more = true;
  }
  lists_.push_back(std::move(list));
}

void RowsWriter::add_list(const mvcc::DeleteOutcome& outcome) {
  if (outcome.previous.empty()) return;
  lists_.push_back({outcome.previous, etcdserverpb::DeleteRangeResponse::kPrevKvsFieldNumber});
}

// ---- Encoding the rows

mvcc::Progress RowsWriter::advance(mvcc::Effort& effort, mvcc::WantedRows& wanted) {
  while (next_.list < lists_.size()) {
    if (effort.is_spent()) return mvcc::Progress::paused;
    List& list = lists_[next_.list];
    if (next_.row < list.numbers.size()) {
      if (!wanted.has_arrived()) {
        ask(wanted);
        return mvcc::Progress::needs_rows;
      }
      mvcc::RowPtr row = wanted.take();
      effort.spend(mvcc::Effort::kRow, row->footprint());
      take(list, std::move(row));
    } else if (const mvcc::RowPtr row = arranger_ ? arranger_->take() : mvcc::RowPtr{}) {
      effort.spend(mvcc::Effort::kRow, row->footprint());
      encode(list, *row);
    } else if (drop_some()) {
      end_list(list);
    } else {
      return mvcc::Progress::paused;
    }
  }
  return mvcc::Progress::done;
}

// One fetch may serve several operations.
void RowsWriter::ask(mvcc::WantedRows& wanted) const {
  for (Place at = next_; at.list < lists_.size(); at = {at.list + 1, 0}) {
    for (const RowNumber number : lists_[at.list].numbers.subspan(at.row)) {
      wanted.add(number);
      if (wanted.is_full()) return;
    }
  }
}

void RowsWriter::take(List& list, mvcc::RowPtr row) {
  ++next_.row;
  if (list.arranged == nullptr) return encode(list, *row);
  if (!arranger_) arranger_ = std::make_unique<mvcc::Arranger>(replica::to_op(*list.arranged));
  arranger_->add(std::move(row));
}

void RowsWriter::encode(List& list, const mvcc::Row& row) {
  std::string& out = list.encoded.end();
  const std::size_t before = out.size();
  append_key_value(list.field, row, list.values, out);
  bytes_ += out.size() - before;
}

void RowsWriter::end_list(List& list) {
  if (arranger_) list.has_more = arranger_->has_more();
  arranger_ = nullptr;
  // finish() copies the tails, and there may be thousands.
  if (bytes_ > kEncodedChunkBytes) list.encoded.close_chunk();
  next_ = {next_.list + 1, 0};
}

// ---- Putting the response together

void RowsWriter::finish(Reply& reply) {
  ENSURE(next_.list == lists_.size());
  Encoded out;
  removal_ != nullptr ? append_delete(*removal_, out) : append_txn(*request_, *txn_, out);
  for (std::string& chunk : out.chunks) reply.add_chunk(std::move(chunk));
  if (!out.tail.empty()) reply.tail() += out.tail;
}

void RowsWriter::append_txn(const etcdserverpb::TxnRequest& request,
                            const mvcc::TxnOutcome& outcome, Encoded& out) {
  using etcdserverpb::TxnResponse;
  wire::append_number(TxnResponse::kSucceededFieldNumber,
                      std::uint64_t{outcome.succeeded ? 1u : 0u}, out.end());
  const auto& ops = outcome.succeeded ? request.success() : request.failure();
  for (int i = 0; i < ops.size(); ++i) {
    const auto& each = outcome.responses[static_cast<std::size_t>(i)];
    const auto* put = std::get_if<mvcc::PutOutcome>(&each);
    if (put != nullptr && !put->previous) {
      out.end() += plain_put(put->revision);
    } else {
      out.append_message(TxnResponse::kResponsesFieldNumber, response_op(ops[i], each));
    }
  }
}

// All puts without a previous row share one encoded response: a transaction has one revision.
const std::string& RowsWriter::plain_put(Revision revision) {
  if (plain_put_.empty() || revision != plain_revision_) {
    plain_put_.clear();
    wire::append_bytes(etcdserverpb::TxnResponse::kResponsesFieldNumber,
                       response_op({}, mvcc::PutOutcome{revision, {}}).tail, plain_put_);
    plain_revision_ = revision;
  }
  return plain_put_;
}

RowsWriter::Encoded RowsWriter::response_op(const etcdserverpb::RequestOp& op,
                                            const mvcc::OpOutcome& outcome) {
  using etcdserverpb::ResponseOp;
  Encoded body;
  std::uint32_t field = 0;
  if (const auto* range = std::get_if<mvcc::RangeOutcome>(&outcome)) {
    field = ResponseOp::kResponseRangeFieldNumber;
    append_header({{}, {}, range->revision, {}}, body.end());
    const bool has_more = !range->rows.empty() && append_list(body);
    append_range_end(has_more, range->count, body.end());
  } else if (const auto* put = std::get_if<mvcc::PutOutcome>(&outcome)) {
    field = ResponseOp::kResponsePutFieldNumber;
    append_header({{}, {}, put->revision, {}}, body.end());
    if (put->previous) append_list(body);
  } else if (const auto* removal = std::get_if<mvcc::DeleteOutcome>(&outcome)) {
    field = ResponseOp::kResponseDeleteRangeFieldNumber;
    append_header({{}, {}, removal->revision, {}}, body.end());
    append_delete(*removal, body);
  } else {
    field = ResponseOp::kResponseTxnFieldNumber;
    append_header({}, body.end());  // a nested transaction's header is there and empty
    append_txn(op.request_txn(), *std::get<std::unique_ptr<mvcc::TxnOutcome>>(outcome), body);
  }
  Encoded out;
  out.append_message(field, std::move(body));
  return out;
}

void RowsWriter::append_delete(const mvcc::DeleteOutcome& outcome, Encoded& out) {
  wire::append_number(etcdserverpb::DeleteRangeResponse::kDeletedFieldNumber, outcome.deleted,
                      out.end());
  if (!outcome.previous.empty()) append_list(out);
}

bool RowsWriter::append_list(Encoded& out) {
  List& list = lists_[appended_++];
  out.append(std::move(list.encoded));
  return list.has_more;
}

// ---- Encoded

std::string& RowsWriter::Encoded::end() {
  if (tail.size() >= kEncodedChunkBytes) close_chunk();
  return tail;
}

void RowsWriter::Encoded::close_chunk() {
  if (tail.empty()) return;
  // A string may have twice the capacity that it needs, and the response budget counts only sizes.
  if (tail.capacity() > tail.size() + tail.size() / 8) tail.shrink_to_fit();
  chunk_bytes += tail.size();
  chunks.push_back(std::exchange(tail, {}));
}

void RowsWriter::Encoded::append(Encoded other) {
  if (!other.chunks.empty()) {
    close_chunk();
    chunks.insert(chunks.end(), std::make_move_iterator(other.chunks.begin()),
                  std::make_move_iterator(other.chunks.end()));
    chunk_bytes += other.chunk_bytes;
  }
  end() += other.tail;
}

void RowsWriter::Encoded::append_message(std::uint32_t field, Encoded body) {
  wire::append_varint(wire::tag(field, wire::Type::bytes), end());
  wire::append_varint(body.chunk_bytes + body.tail.size(), tail);
  append(std::move(body));
}

}  // namespace quorate::v3

#include "server/replica/read/state_reader.h"

#include <utility>

#include "common/ensure.h"

namespace quorate::replica {

void hold(std::vector<mvcc::RowPtr> rows, mvcc::HeldRows& held) {
  for (auto& row : rows) {
    const RowNumber number = row->number();
    held.insert_or_assign(number, std::move(row));
  }
}

void StateReader::fetch_rows(const std::vector<RowNumber>& rows, Rows::Done done) {
  rows_.fetch(rows,
              [pin = pins_.take(), done = std::move(done)](
                  Result<std::vector<mvcc::RowPtr>> fetched) mutable { done(std::move(fetched)); });
}

void StateReader::read_txn(const mvcc::TxnOp& op, TxnRead done) {
  read_txn(op, std::make_unique<mvcc::HeldRows>(), std::move(done));
}

void StateReader::read_txn(const mvcc::TxnOp& op, std::unique_ptr<mvcc::HeldRows> held,
                           TxnRead done) {
  const mvcc::Store::Loan loan{store_, *held};
  const auto needed = store_.needed_rows(op);
  if (!needed.empty()) {
    // The state may change during the fetch, so check again afterwards which rows are needed.
    fetch_rows(needed, [this, &op, held = std::move(held),
                        done = std::move(done)](Result<std::vector<mvcc::RowPtr>> rows) mutable {
      if (!rows) return done(rows.error());
      hold(std::move(*rows), *held);
      read_txn(op, std::move(held), std::move(done));
    });
    return;
  }
  std::vector<const mvcc::Row*> written;
  auto outcome = store_.txn(op, written);
  ENSURE(written.empty());
  done(std::move(outcome));
}

}  // namespace quorate::replica

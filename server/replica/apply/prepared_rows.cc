#include "server/replica/apply/prepared_rows.h"

namespace quorate::replica {

void prepare(Restored& restored) {
  restored.prepared = std::make_shared<PreparedRows>();
  PreparedRows& out = *restored.prepared;
  if (restored.v2_store) {
    restored.v2_store = [&out, loaded = restored.v2_store(out.v2_store)](v2store::Store& into) {
      if (loaded) into.restore(out.v2_store);
      return loaded;
    };
  }
  if (!restored.rows) return;
  restored.rows([&out](const mvcc::Row& row) {
    out.index.restore(row);
    if (row.lease() != LeaseId{}) {
      out.leases.insert_or_assign(std::string{row.key()}, row.lease());
    } else if (!out.leases.empty()) {
      out.leases.erase(std::string{row.key()});
    }
  });
}

}  // namespace quorate::replica

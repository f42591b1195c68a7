#include "server/backup/bucket/note.h"

#include <algorithm>
#include <concepts>
#include <tuple>
#include <type_traits>

#include "common/wire.h"

namespace quorate::backup {
namespace {

constexpr std::size_t kStartsMax = 64;
constexpr std::size_t kUploadsMax = 32;  // two minutes of changes; listings come more often

void keep_newer(std::optional<Stored>& known, const std::optional<Stored>& other) {
  if (other && (!known || order_of(known->end) < order_of(other->end))) known = other;
}

// Calls `visit` with the number and the value of each field. A number never changes its meaning.
template <class T, class Visit>
void visit_fields(T& value, Visit visit) {
  if constexpr (std::is_same_v<std::remove_const_t<T>, KnownStart>) {
    visit(1, value.start);
    visit(2, value.last);
    visit(3, value.during);
    visit(4, value.recipients);
  } else if constexpr (requires { value.second; }) {
    visit(1, value.first);
    visit(2, value.second);
  } else {
    visit(1, value.place);
    visit(2, value.member);
    visit(3, value.start);
    visit(4, value.applied);
    visit(5, value.spool_since);
    visit(6, value.has_leader);
    visit(7, value.is_leader);
    visit(8, value.is_encrypting);
    visit(9, value.is_continuous);
    visit(10, value.is_failing);
    visit(11, value.is_snapshotting);
    visit(12, value.progress.epoch);
    visit(13, value.progress.history);
    visit(14, value.progress.since);
    visit(15, value.progress.end);
    visit(16, value.progress.revision);
    visit(17, value.progress.clean);
    visit(18, value.progress.snapshot);
    visit(19, value.progress.scheduled);
    visit(20, value.starts);
    visit(21, value.progress.is_encrypted);
    visit(22, value.machine.effective);
    visit(23, value.verifies);
    visit(24, value.verified_ago);
    visit(25, value.wants_listing);
    visit(26, value.is_inconsistent);
    visit(27, value.machine.configured);
    visit(28, value.recipients);
    visit(29, value.progress.ends_by_recipients);
    visit(30, value.tells_uploads);
    visit(31, value.uploads.ends);
    visit(32, value.before_gap.since);
    visit(33, value.before_gap.end);
    visit(34, value.before_gap.revision);
    visit(35, value.before_gap.clean);
    visit(36, value.progress.lost_snapshot);
    visit(37, value.progress.may_be_plain);
  }
}

struct FieldWriter {
  std::string& out;

  // Also a zero is written, because some fields have another default.
  void operator()(std::uint32_t field, std::uint64_t number) const {
    wire::append_varint(wire::tag(field, wire::Type::varint), out);
    wire::append_varint(number, out);
  }
  template <class Tag, class Rep>
  void operator()(std::uint32_t field, Id<Tag, Rep> id) const {
    (*this)(field, static_cast<std::uint64_t>(id.value()));
  }
  void operator()(std::uint32_t field, Note::Duration time) const {
    (*this)(field, static_cast<std::uint64_t>(time.count()));
  }
  void operator()(std::uint32_t field, Clock::Wall time) const {
    const std::chrono::nanoseconds since_1970 = time.time_since_epoch();
    (*this)(field, static_cast<std::uint64_t>(since_1970.count()));
  }
  void operator()(std::uint32_t field, const std::string& text) const {
    wire::append_bytes(field, text, out);
  }
  void operator()(std::uint32_t field, const Stored& object) const {
    std::string bytes;
    wire::append_varint(object.bytes, bytes);
    (*this)(field, bytes + name_of(object));
  }
  template <class T>
  void operator()(std::uint32_t field, const std::optional<T>& value) const {
    if (value) (*this)(field, *value);
  }
  template <std::ranges::range Items>
  void operator()(std::uint32_t field, const Items& items) const {
    for (const auto& item : items) {
      std::string bytes;
      visit_fields(item, FieldWriter{bytes});
      (*this)(field, bytes);
    }
  }
};

using Field = wire::Reader::Field;

template <class T>
bool read_fields(std::string_view bytes, T& value);

template <std::unsigned_integral Number>
void take_field(const Field& field, Number& number) {
  number = static_cast<Number>(field.value);
}
void take_field(const Field& field, Clock::Wall& time) {
  time = Clock::Wall{std::chrono::nanoseconds{static_cast<std::int64_t>(field.value)}};
}
template <class Tag, class Rep>
void take_field(const Field& field, Id<Tag, Rep>& id) {
  id = Id<Tag, Rep>{static_cast<Rep>(field.value)};
}
void take_field(const Field& field, std::string& text) {
  text = field.bytes;
}
void take_field(const Field& field, std::optional<Index>& index) {
  index = Index{field.value};
}
void take_field(const Field& field, std::optional<Note::Duration>& time) {
  if (field.value <= UINT32_MAX) time = Note::Duration{field.value};
}
void take_field(const Field& field, std::optional<Stored>& object) {
  std::string_view rest = field.bytes;
  const auto bytes = wire::take_varint(rest);
  object = parse_stored(rest);
  if (object) object->bytes = bytes.value_or(0);
}
template <class T>
void take_field(const Field& field, std::vector<T>& items) {
  if (T item{}; read_fields(field.bytes, item)) items.push_back(item);
}
void take_field(const Field& field, std::map<std::uint32_t, Index>& items) {
  if (std::pair<std::uint32_t, Index> item; read_fields(field.bytes, item)) items.insert(item);
}

template <class T>
bool read_fields(std::string_view bytes, T& value) {
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    visit_fields(value, [&](std::uint32_t number, auto& member) {
      if (number == field->number) take_field(*field, member);
    });
  }
  return reader.is_valid();
}

}  // namespace

bool Progress::needs_other_key(std::uint32_t recipients) const {
  if (!snapshot) return false;
  return (snapshot->is_encrypted && snapshot->recipients != recipients) ||
         std::ranges::any_of(ends_by_recipients, [&](const auto& each) {
           return each.first != recipients && each.second > snapshot->end.index;
         });
}

bool Progress::has_same_epoch(const Progress& other) const {
  return epoch == other.epoch && history == other.history;
}

bool Progress::has_same_snapshot(const Progress& other) const {
  return snapshot && other.snapshot ? snapshot->end.time == other.snapshot->end.time
                                    : !snapshot && !other.snapshot;
}

bool Progress::has_same_objects(const Progress& other) const {
  return has_same_epoch(other) && since == other.since && end == other.end &&
         has_same_snapshot(other);
}

void Progress::merge(const Progress& other) {
  if (!has_same_epoch(other)) {
    if (std::tie(epoch, history) < std::tie(other.epoch, other.history)) *this = other;
    return;
  }
  if (other.end > end) revision = other.revision;
  since = std::max(since, other.since);
  end = std::max(end, other.end);
  clean = std::max(clean, other.clean);
  keep_newer(snapshot, other.snapshot);
  keep_newer(scheduled, other.scheduled);
  lost_snapshot = std::max(lost_snapshot, other.lost_snapshot);
  is_encrypted = is_encrypted || other.is_encrypted;
  may_be_plain = may_be_plain || other.may_be_plain;
  for (const auto& [recipients, last] : other.ends_by_recipients) {
    ends_by_recipients[recipients] = std::max(ends_by_recipients[recipients], last);
  }
}

void Progress::add(const Stored& object) {
  is_encrypted = is_encrypted || object.is_encrypted;
  if (object.after && object.recipients != 0) {
    Index& last = ends_by_recipients[object.recipients];
    last = std::max(last, object.end.index);
  }
  if (!object.after) {
    keep_newer(snapshot, object);
    if (object.trigger == Trigger::schedule) keep_newer(scheduled, object);
  } else if (object.end.index > end) {
    if (*object.after > end) since = *object.after;
    end = object.end.index;
    revision = object.end.revision;
    clean = std::max(clean, end);
  }
}

void meet(std::vector<KnownStart>& starts, const KnownStart& met) {
  const auto known = std::ranges::find(starts, met.start, &KnownStart::start);
  if (known != starts.end() && known->during == met.during) return;
  if (known != starts.end()) starts.erase(known);
  starts.push_back(met);
  if (starts.size() <= kStartsMax) return;
  starts.erase(starts.begin() + (starts.front().start == met.during ? 1 : 0));
}

void Uploads::add(const Stored& object) {
  const auto end = order_of(object.end);
  const auto place = std::ranges::lower_bound(ends, end);
  if (place == ends.end() || *place != end) ends.insert(place, end);
  if (ends.size() > kUploadsMax) ends.erase(ends.begin());
}

bool Uploads::may_include(const Stored& object) const {
  const auto end = order_of(object.end);
  return std::ranges::binary_search(ends, end) ||
         (ends.size() >= kUploadsMax && end < ends.front());
}

std::string encode_note(const Note& note) {
  std::string bytes;
  visit_fields(note, FieldWriter{bytes});
  return bytes;
}

std::optional<Note> parse_note(std::string_view bytes) {
  Note note;
  if (!read_fields(bytes, note)) return std::nullopt;
  if (!note.progress.history.empty() && !is_history(note.progress.history)) return std::nullopt;
  return note;
}

}  // namespace quorate::backup

// Reads YAML with libyaml.

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>
#include <yaml.h>

#include <fmt/format.h>

#include "common/ensure.h"
#include "common/json/base64.h"
#include "ctl/transfer/read/entry.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kStandardTag = "tag:yaml.org,2002:";
// Aliases within anchors can make a few lines stand for gigabytes.
constexpr std::size_t kKeptBytesMax = std::size_t{64} << 20;
constexpr std::uint32_t kColonAndNoBreakSpace = 0x3ac2a0;  // in text copied from a web page
// Spring's files have Maven's placeholders without quotes, "version: @project.version@", which YAML
// forbids. libyaml gets two noncharacters, U+FDD0 and U+FDEF, in place of such an @.
constexpr std::string_view kHiddenAt = "\xef\xb7\x90\xef\xb7\xaf";

struct Token {
  enum class Kind : std::uint8_t {
    text,
    null,
    begin_list,
    end_list,
    begin_map,
    end_map,
    alias,
    merge_key,
    end_document,
    end_stream  // these never reach a Node
  };
  Kind kind = Kind::null;
  std::string text;
};
using Kind = Token::Kind;
using Node = std::vector<Token>;  // a whole value, with its aliases and merges resolved

struct ParsedToken {
  Token token;
  std::string anchor;
  std::uint64_t line = 0;
};

std::string text_or_empty(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

Result<Token> scalar_token(const yaml_event_t& event) {
  const auto& scalar = event.data.scalar;
  const std::uint64_t line = event.start_mark.line + 1;
  std::string text{reinterpret_cast<const char*>(scalar.value), scalar.length};
  const std::string tag = text_or_empty(scalar.tag);
  if (tag.empty() && scalar.style == YAML_PLAIN_SCALAR_STYLE) {
    if (text == "<<") return Token{Kind::merge_key, std::move(text)};
    if (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL") {
      return Token{Kind::null, {}};
    }
  }
  const std::string type = tag.starts_with(kStandardTag) ? tag.substr(kStandardTag.size()) : "";
  if (tag.empty() || tag == "!" || type == "str" || type == "int" || type == "float" ||
      type == "bool" || type == "timestamp") {
    return Token{Kind::text, std::move(text)};
  }
  if (type == "null") return Token{Kind::null, {}};
  if (type != "binary") return bad_line(line, "unknown tag; put text that begins with ! in quotes");
  std::erase(text, ' ');
  std::string bytes;
  if (json::decode_base64(text, bytes)) return bad_line(line, "!!binary is not base64");
  return Token{Kind::text, std::move(bytes)};
}

// A tag such as CloudFormation's !Join gives a list or a map another meaning. Ruby's tags only
// name the class that wrote the map.
bool has_local_tag(const yaml_event_t& event) {
  std::string tag;
  if (event.type == YAML_SEQUENCE_START_EVENT) tag = text_or_empty(event.data.sequence_start.tag);
  if (event.type == YAML_MAPPING_START_EVENT) tag = text_or_empty(event.data.mapping_start.tag);
  return tag.size() > 1 && !tag.starts_with(kStandardTag) && !tag.starts_with("!ruby/");
}

void restore_at(std::string& text) {
  std::string restored;
  std::size_t begin = 0;
  for (auto at = text.find(kHiddenAt); at != std::string::npos; at = text.find(kHiddenAt, begin)) {
    restored.append(text, begin, at - begin).push_back('@');
    begin = at + kHiddenAt.size();
  }
  if (begin > 0) text = restored.append(text, begin);
}

class YamlParser {
 public:
  YamlParser(TextSource& source, Certainty certainty) : source_{source}, certainty_{certainty} {
    ENSURE(yaml_parser_initialize(&parser_) == 1);
    yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
    yaml_parser_set_input(&parser_, read_line, this);
  }
  ~YamlParser() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  YamlParser(const YamlParser&) = delete;
  YamlParser& operator=(const YamlParser&) = delete;

  Result<ParsedToken> next() {
    bool is_root = false;  // its tag names the type of the document
    do {
      is_root = event_.type == YAML_DOCUMENT_START_EVENT;
      yaml_event_delete(&event_);
      if (yaml_parser_parse(&parser_, &event_) == 0) return failure();
      note_syntax();
    } while (event_.type == YAML_STREAM_START_EVENT || event_.type == YAML_DOCUMENT_START_EVENT);
    source_.note_token();
    if (!is_root && has_local_tag(event_)) {
      return bad_line(event_.start_mark.line + 1, "unknown tag on a list or a map; remove the tag");
    }
    const auto parsed = [&](Token token, const yaml_char_t* anchor = nullptr) {
      return ParsedToken{std::move(token), text_or_empty(anchor), event_.start_mark.line + 1};
    };
    const auto& data = event_.data;
    switch (event_.type) {
      case YAML_SCALAR_EVENT: {
        auto token = scalar_token(event_);
        if (!token) return token.error();
        if (has_hidden_at_) restore_at(token->text);
        return parsed(std::move(*token), data.scalar.anchor);
      }
      case YAML_ALIAS_EVENT:
        return parsed({Kind::alias, text_or_empty(data.alias.anchor)});
      case YAML_SEQUENCE_START_EVENT:
        return parsed({Kind::begin_list, {}}, data.sequence_start.anchor);
      case YAML_SEQUENCE_END_EVENT:
        return parsed({Kind::end_list, {}});
      case YAML_MAPPING_START_EVENT:
        return parsed({Kind::begin_map, {}}, data.mapping_start.anchor);
      case YAML_MAPPING_END_EVENT:
        return parsed({Kind::end_map, {}});
      case YAML_DOCUMENT_END_EVENT:
        return parsed({Kind::end_document, {}});
      default:
        return parsed({Kind::end_stream, {}});
    }
  }

  [[nodiscard]] std::uint64_t characters_read() const { return event_.end_mark.index; }

  // Fails if the text so far may as well be a .properties or .env file.
  [[nodiscard]] Status check_format() const {
    if (setting_line_ == 0 || certainty_ == Certainty::named) return {};
    return bad_line(setting_line_,
                    "the format is not clear, because this line has NAME=VALUE. Add --format "
                    "properties, --format env or --format yaml");
  }

 private:
  // Gives libyaml one line at most, so that the source knows the line of a bad character.
  static int read_line(void* self, unsigned char* buffer, std::size_t size, std::size_t* count) {
    YamlParser& parser = *static_cast<YamlParser*>(self);
    for (*count = 0; *count < size;) {
      if (!parser.unsent_.empty()) {
        buffer[(*count)++] = static_cast<unsigned char>(parser.unsent_.front());
        parser.unsent_.remove_prefix(1);
        continue;
      }
      const auto next = parser.source_.sbumpc();
      if (next == TextSource::traits_type::eof()) break;
      const auto byte = static_cast<unsigned char>(next);
      parser.note_setting(byte);
      if (!parser.hides(byte)) buffer[(*count)++] = byte;
      parser.last_bytes_ = (parser.last_bytes_ << 8 | byte) & 0xffffff;
      if (parser.ambiguous_line_end() != nullptr) return 0;
      if (parser.last_bytes_ == kColonAndNoBreakSpace)
        parser.no_break_line_ = parser.source_.line();
      if (byte == '\n') break;
    }
    return 1;
  }

  // Only YAML has ---, blocks of text, and lists and inner maps without brackets.
  void note_syntax() {
    const auto& data = event_.data;
    const yaml_event_type_t type = event_.type;
    if (type == YAML_MAPPING_START_EVENT && data.mapping_start.style == YAML_BLOCK_MAPPING_STYLE) {
      ++block_maps_;
    }
    const bool is_block_list =
        type == YAML_SEQUENCE_START_EVENT && data.sequence_start.style == YAML_BLOCK_SEQUENCE_STYLE;
    const bool is_block_text =
        type == YAML_SCALAR_EVENT && (data.scalar.style == YAML_LITERAL_SCALAR_STYLE ||
                                      data.scalar.style == YAML_FOLDED_SCALAR_STYLE);
    const bool has_dashes = type == YAML_DOCUMENT_START_EVENT && data.document_start.implicit == 0;
    if (block_maps_ > 1 || is_block_list || is_block_text || has_dashes) {
      certainty_ = Certainty::named;
    }
  }

  // Finds the first line that begins with NAME=.
  void note_setting(unsigned char byte) {
    if (certainty_ == Certainty::named || setting_line_ > 0) return;
    if (last_bytes_ == 0 || (last_bytes_ & 0xff) == '\n') {
      constexpr std::string_view kOtherStarts = " \t\n#-?\"'{[=";
      is_in_name_ = kOtherStarts.find(static_cast<char>(byte)) == std::string_view::npos;
    }
    if (byte == ':') is_in_name_ = false;
    if (is_in_name_ && byte == '=') setting_line_ = source_.line();
  }

  // True for an @ at the start of a value.
  bool hides(unsigned char byte) {
    const bool follows_mark = last_mark_ == ':' || last_mark_ == '-';
    if (byte != ' ') last_mark_ = byte;
    if (byte != '@' || !follows_mark || (last_bytes_ & 0xff) != ' ') return false;
    unsent_ = kHiddenAt;
    has_hidden_at_ = true;
    return true;
  }

  // YAML 1.1 and libyaml end a line at these characters, but YAML 1.2 does not.
  [[nodiscard]] const char* ambiguous_line_end() const {
    if ((last_bytes_ & 0xffff) == 0xc285) return "0085";
    if (last_bytes_ == 0xe280a8) return "2028";
    return last_bytes_ == 0xe280a9 ? "2029" : nullptr;
  }

  [[nodiscard]] Error failure() const {
    if (parser_.error == YAML_MEMORY_ERROR) return {Code::resource_exhausted, "out of memory"};
    if (parser_.error == YAML_READER_ERROR) {
      const char* const line_end = ambiguous_line_end();
      return bad_line(
          source_.line(),
          fmt::format(
              "the character U+{0} needs an escape; in double quotes, write "
              "\\u{0}",
              line_end != nullptr ? line_end : fmt::format("{:04X}", parser_.problem_value)));
    }
    const std::string_view problem = parser_.problem;
    const std::string_view context = parser_.context == nullptr ? "" : parser_.context;
    const std::uint64_t begin = parser_.context_mark.line + 1;
    const std::uint64_t line =
        std::min<std::uint64_t>(parser_.problem_mark.line + 1, source_.line());
    if (no_break_line_ > 0 && no_break_line_ <= line && line <= no_break_line_ + 1) {
      return bad_line(no_break_line_,
                      "invalid YAML: replace the no-break space after : with a normal space");
    }
    if (context.ends_with("quoted scalar") && problem.starts_with("found unexpected")) {
      return bad_line(begin, "a quote in this line is never closed");
    }
    if (problem.starts_with("found unknown escape")) {
      return bad_line(line, R"(invalid YAML: in double quotes, write a backslash as \\)");
    }
    if (problem.starts_with("mapping values are not allowed")) {
      return bad_line(line,
                      "invalid YAML: check the indentation, and put text with \": \" in quotes");
    }
    if (problem.starts_with("found character that cannot start")) {
      return bad_line(line,
                      "invalid YAML: indent with spaces, not tabs, and put text that begins with "
                      "% or ` in quotes");
    }
    if (context.ends_with("simple key")) {
      return bad_line(begin, "invalid YAML: a key needs \": \" after it, within 1024 characters");
    }
    if (context.empty() || begin == line)
      return bad_line(line, fmt::format("invalid YAML: {}", problem));
    return bad_line(line,
                    fmt::format("invalid YAML: {} ({} from line {})", problem, context, begin));
  }

  TextSource& source_;
  Certainty certainty_;
  bool is_in_name_ = false;
  std::uint64_t setting_line_ = 0;
  std::uint64_t block_maps_ = 0;
  bool has_hidden_at_ = false;
  unsigned char last_mark_ = 0;  // the last byte that is not a blank
  std::string_view unsent_;      // of kHiddenAt
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::uint32_t last_bytes_ = 0;     // the last three that libyaml got
  std::uint64_t no_break_line_ = 0;  // the last line with kColonAndNoBreakSpace
};

// Removes the first value from `tokens` and returns it.
std::span<const Token> take_value(std::span<const Token>& tokens) {
  std::size_t size = 0;
  int depth = 0;
  do {
    const Kind kind = tokens[size++].kind;
    if (kind == Kind::begin_list || kind == Kind::begin_map) ++depth;
    if (kind == Kind::end_list || kind == Kind::end_map) --depth;
  } while (depth > 0);
  return std::exchange(tokens, tokens.subspan(size)).first(size);
}

// The size of a file without aliases that has the same values. Each token counts with the names of
// the maps around it, because --flatten repeats them in every key.
class ExpandedSize {
 public:
  void add(const Token& token) {
    const Level level = levels_.back();
    bytes_ += sizeof token + token.text.size() + level.path_bytes;
    if (token.kind == Kind::begin_list || token.kind == Kind::begin_map) {
      levels_.push_back({level.path_bytes + name_bytes_, token.kind == Kind::begin_map});
    } else if (token.kind == Kind::end_list || token.kind == Kind::end_map) {
      levels_.pop_back();
    }
    name_bytes_ = level.is_map ? token.text.size() : 0;
  }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  struct Level {
    std::uint64_t path_bytes = 0;
    bool is_map = false;
  };

  std::uint64_t bytes_ = 0;
  std::uint64_t name_bytes_ = 0;        // of the last token, if it can name the next value
  std::vector<Level> levels_{Level{}};  // the root, and each open list or map
};

// Passes on the parser's tokens, and replaces aliases and merge keys (<<) by what they stand for.
class YamlReader {
 public:
  YamlReader(TextSource& source, Events& events, Certainty certainty)
      : parser_{source, certainty}, events_{events} {}

  Status read_all() {
    const Status parsed = read_documents();
    const Status clear = parser_.check_format();
    return clear ? parsed : clear;
  }
  [[nodiscard]] std::uint64_t expanded_bytes() const {
    return has_aliases_ ? expanded_.bytes() : 0;
  }

 private:
  Status read_documents() {
    for (;;) {
      auto next = parser_.next();
      if (!next) return next.error();
      const Kind kind = next->token.kind;
      if (kind == Kind::end_stream) return {};
      if (kind == Kind::end_document) {
        events_.end_document();
        anchors_.clear();
        kept_bytes_ = 0;
      } else if (kind != Kind::null) {  // otherwise the document is empty
        if (Status read = read_value(std::move(*next), Output{}); !read) return read;
      }
    }
  }

  // Where the tokens of a value go.
  struct Output {
    std::vector<Node*> copies;
    bool is_passed_on = true;
    std::size_t depth = 0;
  };

  Status read_value(ParsedToken first, Output output) {
    if (++output.depth > kNestingMax) return nested_too_deeply(first.line);
    Node copy;
    if (!first.anchor.empty()) output.copies.push_back(&copy);
    const Kind kind = first.token.kind;
    Status read = kind == Kind::alias ? repeat(first, output)
                                      : emit(std::move(first.token), first.line, output);
    if (read && kind == Kind::begin_list) read = read_elements(output);
    if (read && kind == Kind::begin_map) read = read_members(output);
    if (!first.anchor.empty()) anchors_[first.anchor] = std::move(copy);
    return read;
  }

  Status read_next_value(const Output& output) {
    auto next = parser_.next();
    return next ? read_value(std::move(*next), output) : Status{next.error()};
  }

  Status read_elements(const Output& output) {
    for (;;) {
      auto next = parser_.next();
      if (!next) return next.error();
      if (next->token.kind == Kind::end_list) return emit(next->token, next->line, output);
      if (Status read = read_value(std::move(*next), output); !read) return read;
    }
  }

  // Merged members come last, because the map's own members override them.
  Status read_members(const Output& output) {
    std::set<std::string> names;
    Node merged;
    std::uint64_t merge_line = 0;
    for (;;) {
      auto next = parser_.next();
      if (!next) return next.error();
      const Token& token = next->token;
      Status read;
      if (token.kind == Kind::end_map) {
        read = merge(merged, names, merge_line, output);
        return read ? emit(token, next->line, output) : read;
      }
      if (token.kind == Kind::merge_key) {
        merge_line = next->line;
        read = read_next_value({{&merged}, false, output.depth});
      } else {
        names.insert(name_of(token));
        read = read_value(std::move(*next), output);
        if (read) read = read_next_value(output);
      }
      if (!read) return read;
    }
  }

  [[nodiscard]] std::string name_of(const Token& token) const {
    const auto found = token.kind == Kind::alias ? anchors_.find(token.text) : anchors_.end();
    return found == anchors_.end() ? token.text : found->second.front().text;
  }

  // `sources` holds maps, or lists of maps. An earlier map overrides a later one.
  Status merge(std::span<const Token> sources, std::set<std::string>& names, std::uint64_t line,
               const Output& output) {
    while (!sources.empty()) {
      const Kind kind = sources.front().kind;
      if (kind == Kind::begin_list || kind == Kind::end_list) {
        sources = sources.subspan(1);
        continue;
      }
      if (kind != Kind::begin_map) return bad_line(line, "<< needs a map; put a key << in quotes");
      for (auto members = take_value(sources).subspan(1); members.size() > 1;) {
        const auto name = take_value(members);
        const auto value = take_value(members);
        if (!names.insert(name.front().text).second) continue;
        Status passed = emit_all({name.data(), name.size() + value.size()}, line, output);
        if (!passed) return passed;
      }
    }
    return {};
  }

  Status repeat(const ParsedToken& alias, const Output& output) {
    has_aliases_ = true;
    const auto found = anchors_.find(alias.token.text);
    if (found != anchors_.end()) return emit_all(found->second, alias.line, output);
    return bad_line(alias.line, "unknown alias; put text that begins with * in quotes");
  }

  Status emit_all(std::span<const Token> tokens, std::uint64_t line, const Output& output) {
    for (const Token& token : tokens) {
      if (Status passed = emit(token, line, output); !passed) return passed;
    }
    return {};
  }

  Status emit(Token token, std::uint64_t line, const Output& output) {
    if (token.kind == Kind::merge_key) token.kind = Kind::text;  // it is not a key here
    expanded_.add(token);
    if (has_aliases_ && has_grown_too_much(expanded_.bytes(), parser_.characters_read())) {
      return bad_line(line,
                      "aliases expand the file to more than 64 MiB and 100 times its size; use "
                      "fewer aliases");
    }
    for (Node* copy : output.copies) {
      kept_bytes_ += sizeof token + token.text.size();
      if (kept_bytes_ > kKeptBytesMax) {
        return bad_line(line, "anchors and merged maps hold more than 64 MiB; use fewer aliases");
      }
      copy->push_back(token);
    }
    if (!output.is_passed_on) return {};
    if (token.kind == Kind::text) return events_.text(std::move(token.text), line);
    if (token.kind == Kind::begin_list) return events_.begin_list(line);
    if (token.kind == Kind::end_list) return events_.end_list();
    if (token.kind == Kind::begin_map) return events_.begin_object(line);
    return token.kind == Kind::end_map ? events_.end_object() : events_.null(line);
  }

  YamlParser parser_;
  Events& events_;
  std::map<std::string, Node> anchors_;
  std::size_t kept_bytes_ = 0;  // in this document
  bool has_aliases_ = false;
  ExpandedSize expanded_;
};

}  // namespace

Status read_yaml(TextSource& source, Events& events, Certainty certainty,
                 std::uint64_t* expanded_bytes) {
  YamlReader reader{source, events, certainty};
  const Status parsed = reader.read_all();
  if (expanded_bytes != nullptr) *expanded_bytes = reader.expanded_bytes();
  return source.status() ? parsed : source.status();
}

}  // namespace quorate::ctl::transfer

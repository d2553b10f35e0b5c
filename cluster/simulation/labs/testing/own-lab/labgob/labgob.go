// Package labgob has the signatures of the course's, around Go's own gob.
package labgob

import (
	"encoding/gob"
	"io"
)

type LabEncoder struct{ gob *gob.Encoder }

func NewEncoder(w io.Writer) *LabEncoder { return &LabEncoder{gob.NewEncoder(w)} }

func (enc *LabEncoder) Encode(e interface{}) error { return enc.gob.Encode(e) }

type LabDecoder struct{ gob *gob.Decoder }

func NewDecoder(r io.Reader) *LabDecoder { return &LabDecoder{gob.NewDecoder(r)} }

func (dec *LabDecoder) Decode(e interface{}) error { return dec.gob.Decode(e) }

func Register(value interface{}) { gob.Register(value) }
